{{/* Returns nothing without edge nodes. `--reuse-values` of an earlier chart has no `edge` at all. */}}
{{- define "godwit.hasEdges" -}}
  {{- if (.Values.edge).enabled }}true{{ end -}}
{{- end -}}

{{/* The label that selects the edge nodes. No release's name has a dot, so no storage node has it. */}}
{{- define "godwit.edgeSelector" -}}
app: {{ include "godwit.fullname" . }}.edge
{{- end -}}

{{/* Selects the nodes of both kinds, by labels that storage nodes have anyway: none has to restart. */}}
{{- define "godwit.allNodesSelector" -}}
  {{- if include "godwit.hasEdges" . -}}
    {{- $labels := include "godwit.labels" (dict "root" .) | fromYaml -}}
    {{- pick $labels "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" | toYaml -}}
  {{- else -}}
    {{- include "godwit.selector" . -}}
  {{- end -}}
{{- end -}}

{{/* The names of the edge nodes lie directly below this one. */}}
{{- define "godwit.edgeDomain" -}}
  {{- include "godwit.name" (list . "edge-nodes") }}.{{ .Release.Namespace }}.svc
{{- end -}}

{{/* The template of their pods is that of the storage nodes, with the values of `edge` in place. */}}
{{- define "godwit.edgePod" -}}
  {{- $values := omit .Values "extraEnv" -}}
  {{- range $name, $value := pick .Values.edge "resources" "nodeSelector" "tolerations" -}}
    {{- $_ := set $values $name ($value | default (get $values $name)) -}}
  {{- end -}}
  {{- $_ := set $values "extraEnv" (concat (.Values.extraEnv | default list) (.Values.edge.extraEnv | default list)) -}}
  {{- /* Edge nodes have no votes, and there may be more of them than machines. */ -}}
  {{- $_ = set $values "podAntiAffinity" (replace "hard" "soft" .Values.podAntiAffinity) -}}
  {{- include "godwit.nodePod" (dict "isEdge" true "Values" $values "Chart" .Chart "Release" .Release) -}}
{{- end -}}

{{/*
DNS knows the pod of a Deployment only by its address with dashes, which Kubernetes cannot put into
a variable. So a shell replaces the pod's name in cluster.self. A label does not end with a dash.
*/}}
{{- define "godwit.edgeCommand" -}}
- sh
- -ec
- |
  label=$(echo "$POD_IP" | sed 's/[.:]/-/g; s/-$/-0/')
  export GODWIT_CLUSTER__SELF="$label.${GODWIT_CLUSTER__SELF#*.}"
  exec godwit "$@"
- godwit
{{- end -}}
