{{- $monitor := .Values.metrics.podMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "godwit.metadata" (dict "root" . "labels" $monitor.labels) }}
spec:
  jobLabel: app
  selector:
    matchLabels: {{- include "godwit.allNodesSelector" . | nindent 6 }}
  podMetricsEndpoints: {{- include "godwit.scrapeEndpoints" $monitor | nindent 4 }}
        {{- if include "godwit.hasEdges" . }}
        # The alerts take the nodes of a cluster from one job.
        - {action: replace, replacement: {{ include "godwit.fullname" . | quote }}, targetLabel: job}
        {{- end }}
{{- end }}
