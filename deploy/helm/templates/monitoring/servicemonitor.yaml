{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "godwit.metadata" (dict "root" . "labels" $monitor.labels) }}
spec:
  jobLabel: app
  selector:
    matchLabels:
      {{- include "godwit.selector" . | nindent 6 }}
    {{- if include "godwit.hasEdges" . }}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [admin, edge]}
    {{- else }}
      app.kubernetes.io/component: admin
    {{- end }}
  endpoints: {{- include "godwit.scrapeEndpoints" $monitor | nindent 4 }}
{{- end }}
