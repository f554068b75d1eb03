apiVersion: v1
kind: Service
metadata:
  name: {{ include "ringkv.name" . }}-peers
  labels: {{- include "ringkv.labels" (list . "peers") | nindent 4 }}
spec:
  clusterIP: None
  # Pods must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "ringkv.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: peer, port: 7400, targetPort: peer}
    - {name: client, port: 7401, targetPort: client}
    - {name: resp, port: 7402, targetPort: resp}
    - {name: http, port: 7403, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ringkv.name" . | quote }}
  labels: {{- include "ringkv.labels" (list . "clients") | nindent 4 }}
spec:
  selector: {{- include "ringkv.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: client, port: 7401, targetPort: client}
    - {name: resp, port: 7402, targetPort: resp}
    - {name: http, port: 7403, targetPort: http}
