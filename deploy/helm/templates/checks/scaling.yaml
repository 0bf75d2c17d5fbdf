{{- /* Refuses what would harm a cluster with three copies of each shard, or keep its nodes out. */}}
{{- $count := int .Values.replicaCount }}
{{- $before := int (include "godwit.installed" . | fromYaml).replicas }}

{{- if and .Values.cluster.threeCopies (not (include "godwit.isCluster" .)) }}
  {{- fail "cluster.threeCopies needs at least three nodes." }}
{{- end }}

{{- if and .Values.cluster.threeCopies (not (include "godwit.jobTokenSecret" .)) }}
  {{- fail (cat "cluster.threeCopies needs the generated token or admin.jobTokenSecret, and an API without TLS."
      "Otherwise run `godwit cluster copies 3` in a pod.") }}
{{- end }}

{{- if and .Values.admin.jobTokenSecret (not .Values.admin.existingSecret) }}
  {{- fail "admin.jobTokenSecret needs admin.existingSecret, by which the nodes know that token." }}
{{- end }}

{{- if include "godwit.isKnownAsSpread" . }}
  {{- if eq .Values.persistence.retention.whenScaled "Delete" }}
    {{- fail (cat "With three copies of each shard, persistence.retention.whenScaled must be Retain:"
        "one `kubectl scale` could delete all copies of a shard.") }}
  {{- end }}

  {{- $isGuarded := dig "enabled" true (.Values.rolloutGuard | default dict) }}
  {{- if and (gt $before $count) (not $isGuarded) (not .Values.cluster.othersRemoved) }}
    {{- fail (cat "Going from" $before "to" $count "pods could take the majority of a shard away. Set"
        "rolloutGuard.enabled=true, whose Job removes the nodes first. Or remove them with"
        "`godwit cluster remove POD`, and set cluster.othersRemoved=true.") }}
  {{- end }}
{{- end }}

{{- $certificate := include "godwit.installedCertificate" . | b64dec }}
{{- range $position, $host := include "godwit.nodeHosts" . | fromYamlArray }}
  {{- if and $certificate (ge $position 5) (lt $position $count) (not (contains $host $certificate)) }}
    {{- fail (cat "The certificate in the Secret" (include "godwit.secrets" $ | fromYaml).certificates.name
        "lacks the name" $host "of a new pod. See \"More than five nodes\" in the chart's README.") }}
  {{- end }}
{{- end }}
