{{/* The files of the ConfigMap. */}}
{{- define "godwit.configFiles" -}}
  {{- $files := dict "godwit.toml" (include "godwit.toml" (list list .Values.config)) -}}
  {{- with .Values.auth.rules -}}
    {{- $_ := set $files "rules" . -}}
  {{- end -}}
  {{- toYaml $files -}}
{{- end -}}

{{/*
Takes (list PATH TABLE), and writes the table as TOML: first its values, then the tables in it.
Helm's own toToml writes the number 64 of a values file as 64.0, which is no integer.
A list of texts is a value, and an empty list is left out.
*/}}
{{- define "godwit.toml" -}}
  {{- range $key, $value := last . -}}
    {{- $json := toRawJson $value -}}
    {{- if or (not (has (kindOf $value) (list "map" "slice"))) (hasPrefix "[\"" $json) -}}
      {{- printf "%s = %s\n" $key $json -}}
    {{- end -}}
  {{- end -}}
  {{- range $key, $value := last . -}}
    {{- $path := append (first $) $key -}}
    {{- if kindIs "map" $value -}}
      {{- printf "[%s]\n%s" (join "." $path) (include "godwit.toml" (list $path $value)) -}}
    {{- else if hasPrefix "[{" (toRawJson $value) -}}
      {{- range $value -}}
        {{- printf "[[%s]]\n%s" (join "." $path) (include "godwit.toml" (list $path .)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
