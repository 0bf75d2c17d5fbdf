{{- /*
Forbids founding after the first start. It is no hook: Helm would wait for the pods before it prints
the password, and some tools run no hooks. A Job is immutable, so its name follows its content. It
has no time to live, because Argo CD would make it again and again.
*/}}
{{- if eq (include "godwit.founding" .) "once" }}
{{- $name := include "godwit.name" (list . "founded") }}
{{- $metadata := include "godwit.metadata" (dict "root" . "name" $name "component" "founding") }}
{{- $account := include "godwit.foundingAccount" . }}
{{- $job := include "godwit.foundingJob" . }}
{{- if eq $account $name }}
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ include "godwit.fullname" . | quote }}]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, patch], resourceNames: [{{ quote $name }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
{{ include "godwit.metadata" (dict "root" . "component" "founding"
    "name" (printf "%s-%s" (trunc 54 $name) (sha256sum $job | trunc 8))) }}
spec: {{- $job | nindent 2 }}
{{- end }}
