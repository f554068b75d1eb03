{{- /* Helm runs this before it applies anything else, so it may use only the Secret and what is already installed. */ -}}
{{- if not .Values.skipHook -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "ringkv.name" . }}-pre-upgrade
  labels: {{- include "ringkv.labels" (list . "pre-upgrade") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # A retry could remove members long after Helm has given up.
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "ringkv.labels" (list . "pre-upgrade") | nindent 8 }}
    spec:
      {{- include "ringkv.podSettings" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: kvctl
          {{- include "ringkv.containerSettings" . | nindent 10 }}
          command:
            - /bin/sh
            - -c
            - | {{- .Files.Get "files/pre-upgrade.sh" | trim | nindent 14 }}
          env:
            - {name: STATEFUL_SET, value: {{ include "ringkv.name" . | quote }}}
            - {name: NODES, value: {{ quote .Values.nodes }}}
            # The client Service could lead to a pod that is about to leave.
            - {name: RINGKV_NODE, value: {{ include "ringkv.firstPods" . | quote }}}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
          volumeMounts: {{- include "ringkv.secretMount" . | nindent 12 }}
      volumes: {{- include "ringkv.secretVolume" (list . "ca.crt" "admin.token") | nindent 8 }}
{{- end }}
