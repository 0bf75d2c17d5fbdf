{{- $scaling := (.Values.edge).autoscaling | default dict }}
{{- if and (include "godwit.hasEdges" .) $scaling.enabled }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "edge")) "component" "edge") }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "godwit.name" (list . "edge") | quote }}}
  minReplicas: {{ int $scaling.minReplicas }}
  maxReplicas: {{ int $scaling.maxReplicas }}
  # CPU time is no signal: a message costs less of it as the load rises.
  metrics:
    - type: Pods
      pods:
        metric: {name: godwit_connections}
        target: {type: AverageValue, averageValue: {{ int $scaling.connectionsPerPod | quote }}}
  {{- with $scaling.behavior }}
  behavior: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
