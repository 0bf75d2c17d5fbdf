{{- if and (include "godwit.hasEdges" .) ((.Values.edge).podDisruptionBudget).enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "edge")) "component" "edge") }}
spec:
  maxUnavailable: {{ int .Values.edge.podDisruptionBudget.maxUnavailable }}
  # An edge node that is not ready holds nothing that a drain should wait for.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "godwit.edgeSelector" . | nindent 6 }}
{{- end }}
