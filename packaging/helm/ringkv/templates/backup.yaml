{{- define "ringkv.backupClaim" -}}
- name: backups
  persistentVolumeClaim:
    claimName: {{ include "ringkv.name" . }}-backup
{{- end }}

{{- define "ringkv.bindingPod" -}}
metadata:
  labels: {{- include "ringkv.labels" (list . "bind") | nindent 4 }}
spec:
  {{- include "ringkv.podSettings" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: kvctl
      {{- include "ringkv.containerSettings" . | nindent 6 }}
      command: [kvctl, --version]
      resources:
        requests: {cpu: 10m, memory: 64Mi}
      volumeMounts:
        - {name: backups, mountPath: /var/backups}
  volumes: {{- include "ringkv.backupClaim" . | nindent 4 }}
{{- end }}

{{- if .Values.backup.enabled }}
{{- $name := include "ringkv.name" . }}
{{- $repository := .Values.backup.repository }}
{{- $labels := include "ringkv.labels" (list . "backup") -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backup
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec: {{- include "ringkv.claim" .Values.backup.storage | nindent 2 }}
---
# Most storage classes bind a claim only when a pod uses it. Without this Job, `helm --wait` would wait for the first backup.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job's pod can't be changed, so another pod needs another name.
  name: {{ $name }}-bind-{{ include "ringkv.bindingPod" . | sha256sum | trunc 8 }}
  labels: {{- include "ringkv.labels" (list . "bind") | nindent 4 }}
spec:
  template: {{- include "ringkv.bindingPod" . | nindent 4 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels: {{- $labels | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A pod that can't start doesn't count as failed, so its Job would block all later ones.
      activeDeadlineSeconds: {{ mul (.Values.backup.deadlineHours | default 23) 3600 }}
      # A retry continues the interrupted backup. It starts only when the earlier pod has ended.
      backoffLimit: 3
      podReplacementPolicy: Failed
      template:
        metadata:
          labels: {{- $labels | nindent 12 }}
        spec:
          {{- include "ringkv.podSettings" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: kvctl
              {{- include "ringkv.containerSettings" . | nindent 14 }}
              command: [kvctl]
              args:
                - --node={{ include "ringkv.service" . }}
                - --ca=/etc/ringkv/secret/ca.crt
                - --token-file=/etc/ringkv/secret/backup.token
                - backup
                - create
                # The volume's own directory belongs to root, and has lost+found.
                - /var/backups/ringkv
                - --keep={{ .Values.backup.keep }}
              {{- with .Values.backup.moment }}
                - --moment={{ . }}
              {{- end }}
              {{- if $repository }}
                - {{ print "--upload=" $repository | quote }}
              envFrom:
                - secretRef:
                    name: {{ required "set backup.secret to the name of a Secret with RESTIC_PASSWORD" .Values.backup.secret | quote }}
              env:
                - {name: RESTIC_CACHE_DIR, value: /tmp/restic}
              {{- end }}
              resources:
                requests: {cpu: 100m, memory: {{ empty $repository | ternary "256Mi" "768Mi" }}}
              volumeMounts:
                - {name: backups, mountPath: /var/backups}
                {{- include "ringkv.secretMount" . | nindent 16 }}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - {name: tmp, emptyDir: {}}
            {{- include "ringkv.backupClaim" . | nindent 12 }}
            {{- include "ringkv.secretVolume" (list . "ca.crt" "backup.token") | nindent 12 }}
{{- end }}
