{{- if .Values.serviceMonitor.enabled }}
{{- $labels := include "ringkv.labels" (list . "monitor") | fromYaml -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "ringkv.name" . | quote }}
  labels: {{- mergeOverwrite $labels (.Values.serviceMonitor.labels | default dict) | toYaml | nindent 4 }}
spec:
  # The headless Service also has the pods that are not ready.
  selector:
    matchLabels: {{- include "ringkv.labels" (list . "peers") | nindent 6 }}
  endpoints:
    - port: http
      scheme: https
      path: /metrics
      # The alerts of tools/monitoring expect one job for each cluster, with a name that begins with "ringkv".
      relabelings:
        - action: replace
          targetLabel: job
          replacement: ringkv/{{ .Release.Namespace }}/{{ include "ringkv.name" . }}
      authorization:
        credentials: {name: {{ include "ringkv.secret" . }}, key: monitor.token}
      tlsConfig:
        # Prometheus connects to a pod's IP address, which is not in the certificate.
        serverName: {{ include "ringkv.service" . }}
        ca:
          secret: {name: {{ include "ringkv.secret" . }}, key: ca.crt}
{{- end }}
