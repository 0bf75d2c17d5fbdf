{{- /* Refuses edge nodes that could not work. */}}

{{- if include "godwit.hasEdges" . }}
  {{- $edge := .Values.edge }}
  {{- $scaling := $edge.autoscaling | default dict }}
  {{- range list $edge.replicaCount $scaling.minReplicas $scaling.maxReplicas $scaling.connectionsPerPod
      ($edge.podDisruptionBudget).maxUnavailable }}
    {{- if kindIs "invalid" . }}
      {{- fail "Some values of edge are missing. After an earlier chart, upgrade with --reset-then-reuse-values." }}
    {{- end }}
  {{- end }}

  {{- if not (include "godwit.isCluster" .) }}
    {{- fail "Edge nodes need a cluster: set replicaCount to 3 or more." }}
  {{- end }}

  {{- if gt (int $scaling.minReplicas) (int $scaling.maxReplicas) }}
    {{- fail "edge.autoscaling.minReplicas is above maxReplicas." }}
  {{- end }}

  {{- if and $edge.takesAllClients (not $scaling.enabled) (not $edge.replicaCount) }}
    {{- fail "No client could connect: edge.takesAllClients needs an edge.replicaCount above 0." }}
  {{- end }}

  {{- $secret := (include "godwit.secrets" . | fromYaml).certificates }}
  {{- $certificate := include "godwit.installedCertificate" . | b64dec }}
  {{- if $certificate }}
    {{- $wildcard := printf "*.%s" (include "godwit.edgeDomain" .) }}
    {{- if not (contains $wildcard $certificate) }}
      {{- fail (cat "The certificate in the Secret" $secret.name "lacks the name" $wildcard
          "of the edge nodes. See \"Edge nodes\" in the chart's README.") }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if dig "cluster" "role" "" (.Values.config | default dict) }}
  {{- fail "config.cluster.role would hold for the StatefulSet too. Set edge.enabled instead." }}
{{- end }}
