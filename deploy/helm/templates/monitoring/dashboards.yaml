{{- if .Values.metrics.dashboard.enabled }}
apiVersion: v1
kind: ConfigMap
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "dashboards"))
    "labels" .Values.metrics.dashboard.labels
    "annotations" .Values.metrics.dashboard.annotations) }}
data: {{- (.Files.Glob "files/grafana/*.json").AsConfig | nindent 2 }}
{{- end }}
