{{/* The release's name, which also names the client Service and the pods. A CronJob's name has at most 52 characters. */}}
{{- define "ringkv.name" -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,44}$" .Release.Name) -}}
{{- fail "the release's name must begin with a letter, and have at most 45 of a-z, 0-9 and -" -}}
{{- end -}}
{{- .Release.Name -}}
{{- end }}

{{- define "ringkv.image" -}}
{{- required "set image to the ringkv image, as in --set image=REGISTRY/ringkv:TAG" .Values.image | quote -}}
{{- end }}

{{- define "ringkv.secret" -}}
{{- required "set secret to the name of a Secret with the files of `kvctl secret create`" .Values.secret | quote -}}
{{- end }}

{{/* Takes the context and a component. These labels also serve as selectors, so they must never change. */}}
{{- define "ringkv.labels" -}}
app.kubernetes.io/name: ringkv
app.kubernetes.io/instance: {{ include "ringkv.name" (first .) | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* These names lack the cluster's domain. A pod's search path supplies it, whatever it is. */}}
{{- define "ringkv.service" -}}
{{ include "ringkv.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "ringkv.podDomain" -}}
{{ include "ringkv.name" . }}-peers.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The hosts of the three pods that every size of the cluster has. */}}
{{- define "ringkv.firstPods" -}}
{{- range $ordinal := until 3 -}}
{{ if $ordinal }},{{ end }}{{ include "ringkv.name" $ }}-{{ $ordinal }}.{{ include "ringkv.podDomain" $ }}
{{- end -}}
{{- end }}

{{/* Takes the context and a variable. Lists the client Service's names, and those that `env` has for the variable. */}}
{{- define "ringkv.serviceNames" -}}
{{- $root := first . -}}
{{- $name := include "ringkv.name" $root -}}
{{- $service := include "ringkv.service" $root -}}
{{- $further := get ($root.Values.env | default dict) (last .) -}}
{{- list $name (trimSuffix ".svc" $service) $service (print $service ".cluster.local") $further | compact | join "," -}}
{{- end }}

{{/* Is empty if the rollout guard is off. `auto` adds none to an installed release, whose owner may lack the rights. */}}
{{- define "ringkv.isGuarded" -}}
{{- if kindIs "bool" .Values.rolloutGuard -}}
{{- ternary "true" "" .Values.rolloutGuard -}}
{{- else -}}
{{- $budget := lookup "policy/v1" "PodDisruptionBudget" .Release.Namespace (include "ringkv.name" .) -}}
{{- empty $budget | ternary "true" (dig "metadata" "annotations" "ringkv/rollout-guard" "" $budget) -}}
{{- end -}}
{{- end }}

{{- define "ringkv.podSettings" -}}
automountServiceAccountToken: false
# The variables of a Service whose name begins with "ringkv" could pass for settings.
enableServiceLinks: false
terminationGracePeriodSeconds: 45
securityContext:
  runAsNonRoot: true
  {{- if not .Values.openshift }}
  runAsUser: 7400
  runAsGroup: 7400
  fsGroup: 7400
  {{- end }}
  # Otherwise, each start would open all of the volume's files to the group again.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{- define "ringkv.containerSettings" -}}
image: {{ include "ringkv.image" . }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Takes the context and the files of the Secret that a pod needs. The files belong to root, and the group reads them. */}}
{{- define "ringkv.secretVolume" -}}
- name: secret
  secret:
    secretName: {{ include "ringkv.secret" (first .) }}
    defaultMode: 288 # 0440
    items:
      {{- range rest . }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}

{{/* A mount with subPath would never see a rotation. */}}
{{- define "ringkv.secretMount" -}}
- {name: secret, mountPath: /etc/ringkv/secret, readOnly: true}
{{- end }}

{{/* Takes a `storage` value. */}}
{{- define "ringkv.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ quote .size }}
{{- end }}
