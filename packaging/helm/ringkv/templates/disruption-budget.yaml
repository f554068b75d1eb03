apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ringkv.name" . | quote }}
  labels: {{- include "ringkv.labels" (list . "node") | nindent 4 }}
  {{- if include "ringkv.isGuarded" . }}
  annotations:
    ringkv/rollout-guard: "true"
  {{- end }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "ringkv.labels" (list . "node") | nindent 6 }}
