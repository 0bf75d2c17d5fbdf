apiVersion: v1
kind: ConfigMap
{{ include "godwit.metadata" (dict "root" .) }}
data: {{- include "godwit.configFiles" . | nindent 2 }}
