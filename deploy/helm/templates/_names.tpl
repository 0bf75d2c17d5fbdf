{{/*
The name of the StatefulSet. It has at most 52 characters, because the label of a revision adds 11.
As the name of a Service it begins with a letter and has no dot. A name that has to be changed for
that gets a hash, so that two releases never end up with the same one.
*/}}
{{- define "godwit.fullname" -}}
  {{- $name := .Release.Name -}}
  {{- if not (contains .Chart.Name $name) -}}
    {{- $name = printf "%s-%s" $name .Chart.Name -}}
  {{- end -}}
  {{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
    {{- $stem := printf "godwit-%s" .Release.Name | replace "." "-" | trunc 43 -}}
    {{- $name = printf "%s-%s" $stem (sha256sum $name | trunc 8) -}}
  {{- end -}}
  {{- .Values.fullnameOverride | default $name -}}
{{- end -}}

{{/* Takes (list $ SUFFIX), and returns the name of one of the release's other objects. */}}
{{- define "godwit.name" -}}
  {{- include "godwit.fullname" (first .) }}-{{ last . -}}
{{- end -}}

{{/* Takes (list $ POSITION), and returns the name of that pod. The first has position 0. */}}
{{- define "godwit.podName" -}}
  {{- include "godwit.fullname" (first .) }}-{{ add (first .).Values.ordinals.start (last .) -}}
{{- end -}}

{{/* The host names of all 32 pods that a cluster may have, as a list. */}}
{{- define "godwit.nodeHosts" -}}
{{- $name := include "godwit.fullname" . }}
{{- range until 32 }}
- {{ $name }}-{{ add $.Values.ordinals.start . }}.{{ $name }}-nodes
{{- end }}
{{- end -}}

{{- define "godwit.serviceAccountName" -}}
  {{- $account := .Values.serviceAccount -}}
  {{- $account.name | default (ternary (include "godwit.fullname" .) "default" $account.create) -}}
{{- end -}}

{{/* Returns nothing for a node alone. */}}
{{- define "godwit.isCluster" -}}
  {{- if gt (int .Values.replicaCount) 1 }}true{{ end -}}
{{- end -}}
