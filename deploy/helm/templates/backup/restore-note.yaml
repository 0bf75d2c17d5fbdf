{{- /* The first pod adds a key when it has restored. Upgrades keep a key that no rendering has. */}}
{{- if include "godwit.restores" . }}
{{- $name := include "godwit.name" (list . "restored") }}
{{- $metadata := include "godwit.metadata" (dict "root" . "name" $name "component" "restore") }}
apiVersion: v1
kind: ConfigMap
{{ $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [patch], resourceNames: [{{ quote $name }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "godwit.serviceAccountName" . | quote }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
