{{- /* Refuses an upgrade after which the nodes would not start with their stores. */}}

{{- with include "godwit.installed" . | fromYaml }}
  {{- $kubectl := printf "kubectl -n %s" $.Release.Namespace }}
  {{- $exec := printf "%s exec %s -c godwit --" $kubectl (include "godwit.podName" (list $ 0)) }}
  {{- $toGenerate := include "godwit.secretsToGenerate" $ | fromYaml }}

  {{- if ne (int .start) (int $.Values.ordinals.start) }}
    {{- fail (printf "ordinals.start must stay %d, because each store belongs to the name of its pod." (int .start)) }}
  {{- end }}

  {{- if and .isCluster (not (include "godwit.isCluster" $)) (not $.Values.cluster.othersRemoved) }}
    {{- fail (cat "replicaCount=1 would stop this cluster. First remove each other pod with"
        (printf "`%s godwit cluster remove --to-one POD`," $exec)
        "then set cluster.othersRemoved=true.") }}
  {{- end }}

  {{- with $toGenerate.cluster }}
    {{- $id := printf "%s sed -n 's/^cluster //p' /data/node/FORMAT" $exec }}
    {{- fail (cat "The cluster needs the id of the store that exists. Run this, and upgrade again:"
        (printf "%s create secret generic %s --from-literal=id=$(%s)" $kubectl . $id)) }}
  {{- end }}

  {{- if and .isCluster $toGenerate.certificates }}
    {{- fail (cat "The Secret" $toGenerate.certificates "is missing, and the running nodes would not"
        "trust a new one. Restore it, or uninstall and install again on the kept volumes.") }}
  {{- end }}
{{- end }}
