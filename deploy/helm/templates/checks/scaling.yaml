{{- /* Refuses what would harm a cluster with three or five copies of each shard, or keep its nodes out. */}}
{{- $count := int .Values.replicaCount }}
{{- $before := int (include "godwit.installed" . | fromYaml).replicas }}

{{- if and .Values.cluster.threeCopies (not (include "godwit.isCluster" .)) }}
  {{- fail "cluster.threeCopies needs at least three nodes." }}
{{- end }}

{{- if and .Values.cluster.threeCopies (not (include "godwit.jobTokenSecret" .)) }}
  {{- fail (cat "cluster.threeCopies needs the generated token or admin.jobTokenSecret, and an API without TLS."
      "Otherwise run `godwit cluster copies 3` in a pod.") }}
{{- end }}

{{- if include "godwit.wantsFiveCopies" . }}
  {{- if lt $count 5 }}
    {{- fail "cluster.copies=5 needs a replicaCount of at least 5." }}
  {{- else if include "godwit.isBeforeLevelFour" . }}
    {{- fail "cluster.copies=5 needs an image of version 0.4.0 or later." }}
  {{- else if not (include "godwit.jobTokenSecret" .) }}
    {{- fail (cat "cluster.copies=5 needs the generated token or admin.jobTokenSecret, and an API without TLS."
        "Otherwise run `godwit cluster copies 5` in a pod.") }}
  {{- end }}
{{- else if and (include "godwit.hadFiveCopies" .) (lt $count 5) }}
  {{- fail (cat "This cluster keeps five copies of each shard, so five pods have to stay."
      "Upgrade with cluster.copies=3 first, and lower replicaCount afterwards.") }}
{{- end }}

{{- if and .Values.admin.jobTokenSecret (not .Values.admin.existingSecret) }}
  {{- fail "admin.jobTokenSecret needs admin.existingSecret, by which the nodes know that token." }}
{{- end }}

{{- if include "godwit.isKnownAsSpread" . }}
  {{- if eq .Values.persistence.retention.whenScaled "Delete" }}
    {{- fail (cat "With three or five copies of each shard, persistence.retention.whenScaled must be Retain:"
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
