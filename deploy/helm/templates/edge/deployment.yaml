{{- if include "godwit.hasEdges" . }}
apiVersion: apps/v1
kind: Deployment
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "edge")) "component" "edge") }}
spec:
  {{- if not (.Values.edge.autoscaling).enabled }}
  replicas: {{ int .Values.edge.replicaCount }}
  {{- end }}
  # A pod stops only when another one is ready for its clients.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{- include "godwit.edgeSelector" . | nindent 6 }}
  template: {{- include "godwit.edgePod" . | nindent 4 }}
{{- end }}
