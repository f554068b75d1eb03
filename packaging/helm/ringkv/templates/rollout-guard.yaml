{{- /*
Makes rollouts obey the disruption budget. The StatefulSet controller deletes pods without evicting them, and with
`Parallel` it overlooks an unready pod that has a lower ordinal. It repeats a refused deletion by itself.

Both objects outlive the release. When the last binding that reads budgets is deleted, an API server stops following
budgets until its restart (Kubernetes issue 130887). So an annotation on the budget turns the guard on and off.
*/ -}}
{{- define "ringkv.guardName" -}}
{{ include "ringkv.name" . }}.{{ .Release.Namespace }}.ringkv
{{- end }}

{{- define "ringkv.guardMetadata" -}}
name: {{ include "ringkv.guardName" . }}
labels: {{- include "ringkv.labels" (list . "rollout-guard") | nindent 2 }}
annotations:
  helm.sh/resource-policy: keep
{{- end }}

{{- if include "ringkv.isGuarded" . -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- include "ringkv.guardMetadata" . | nindent 2 }}
spec:
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ quote .Release.Namespace }}
    objectSelector:
      matchLabels: {{- include "ringkv.labels" (list . "node") | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE], scope: Namespaced}
    matchPolicy: Equivalent
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    # A broken pod must remain replaceable.
    - name: pod-is-ready
      expression: >-
        has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
    - name: guard-is-on
      expression: has(params.metadata.annotations) && 'ringkv/rollout-guard' in params.metadata.annotations
  validations:
    # The budget of a StatefulSet that is scaled to zero allows no disruption.
    - expression: params.status.disruptionsAllowed > 0 || params.status.expectedPods == 0
      message: another pod is not ready, so the rollout waits
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- include "ringkv.guardMetadata" . | nindent 2 }}
spec:
  policyName: {{ include "ringkv.guardName" . }}
  validationActions: [Deny]
  paramRef:
    name: {{ include "ringkv.name" . | quote }}
    namespace: {{ quote .Release.Namespace }}
    parameterNotFoundAction: Allow
{{- end }}
