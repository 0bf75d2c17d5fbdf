{{/*
The label that selects the storage nodes, which no other pod has. The selector of a StatefulSet is
immutable, so changing this would break every upgrade.
*/}}
{{- define "godwit.selector" -}}
app: {{ include "godwit.fullname" . | quote }}
{{- end -}}

{{/* The label of the kind of node whose pod is being rendered. */}}
{{- define "godwit.ownSelector" -}}
  {{- include (empty .isEdge | ternary "godwit.selector" "godwit.edgeSelector") . -}}
{{- end -}}

{{/*
Takes a dict with `root`, and optionally `component` and `labels`. These labels name no version, so
a new chart alone restarts no pod.
*/}}
{{- define "godwit.labels" -}}
  {{- $own := dict
      "app.kubernetes.io/name" .root.Chart.Name
      "app.kubernetes.io/instance" .root.Release.Name
      "app.kubernetes.io/component" (.component | default "broker")
      "app.kubernetes.io/part-of" "godwit" -}}
  {{- if not (has .component (list "backup" "founding" "guard" "keygen" "repository" "restore" "test")) -}}
    {{- $own = merge $own (include "godwit.ownSelector" .root | fromYaml) -}}
  {{- end -}}
  {{- merge $own (.labels | default dict) (.root.Values.commonLabels | default dict) | toYaml -}}
{{- end -}}

{{/* The metadata of an object. It takes the same dict, and optionally `name` and `annotations`. */}}
{{- define "godwit.metadata" -}}
{{- $origin := dict
    "app.kubernetes.io/version" .root.Chart.AppVersion
    "app.kubernetes.io/managed-by" .root.Release.Service
    "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_") -}}
metadata:
  name: {{ .name | default (include "godwit.fullname" .root) | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels: {{- include "godwit.labels" . | fromYaml | merge $origin | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
