{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.serviceAccountName" .)
    "annotations" .Values.serviceAccount.annotations) }}
{{- end }}
