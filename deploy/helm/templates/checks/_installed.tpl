{{/*
Returns nothing if Helm does not ask Kubernetes, as under `helm template`. Otherwise even a list
without items has some fields.
*/}}
{{- define "godwit.seesKubernetes" -}}
  {{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end -}}
{{- end -}}

{{/* What the StatefulSet is like before this upgrade, if Helm finds one. */}}
{{- define "godwit.installed" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "godwit.fullname" .) }}
replicas: {{ .spec.replicas }}
start: {{ dig "ordinals" "start" 0 .spec }}
isSettled: {{ and
    (eq (dig "status" "observedGeneration" -1 . | int) (int .metadata.generation))
    (eq (dig "status" "readyReplicas" 0 . | int) (int .spec.replicas))
    (eq (dig "status" "updatedReplicas" 0 . | int) (int .spec.replicas)) }}
copies: {{ dig "annotations" "godwit/copies" "" .metadata | int }}
restored: {{ dig "annotations" "godwit/restored" "" .metadata | quote }}
isCluster: {{ toJson .spec.template.spec.containers | contains "GODWIT_CLUSTER__MEMBERS" }}
{{- end }}
{{- end -}}

{{/*
Returns the nodes' certificate in base64, if it is to be checked. The names stand in it as plain text.
cert-manager adds missing ones by itself.
*/}}
{{- define "godwit.installedCertificate" -}}
  {{- with (include "godwit.secrets" . | fromYaml).certificates -}}
    {{- if and $.Values.checkSecrets (ne .maker "cert-manager") -}}
      {{- $pem := lookup "v1" "Secret" $.Release.Namespace .name | dig "data" "node.pem" "" | b64dec -}}
      {{- regexFind "BEGIN CERTIFICATE-----[^-]*" $pem | splitList "-" | last | nospace -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
