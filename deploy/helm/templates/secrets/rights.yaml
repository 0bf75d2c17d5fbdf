{{- /* The Job may create Secrets while it runs. It cannot read, change or delete one. */}}
{{- if include "godwit.secretsToGenerate" . }}
{{- $name := include "godwit.name" (list . "keygen") }}
apiVersion: v1
kind: ServiceAccount
{{ include "godwit.hookMetadata" (list . -3) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "godwit.hookMetadata" (list . -3) }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "godwit.hookMetadata" (list . -2) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $name }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
