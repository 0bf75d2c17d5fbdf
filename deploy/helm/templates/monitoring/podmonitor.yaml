{{- $monitor := .Values.metrics.podMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "godwit.metadata" (dict "root" . "labels" $monitor.labels) }}
spec:
  jobLabel: app
  selector:
    matchLabels: {{- include "godwit.selector" . | nindent 6 }}
  podMetricsEndpoints: {{- include "godwit.scrapeEndpoints" $monitor | nindent 4 }}
{{- end }}
