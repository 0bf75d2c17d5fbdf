{{/*
The Secrets that the nodes read, by the name of their volume. Each has a `name`, the `keys` that are
read, and a `maker`: the user, the chart or cert-manager.
*/}}
{{- define "godwit.secrets" -}}
{{- with .Values.auth.existingSecret }}
users: {name: {{ quote . }}, maker: user, keys: [passwords]}
{{- else }}
credentials: {name: {{ include "godwit.name" (list . "credentials") }}, maker: chart, keys: [password, tokens]}
{{- end }}

{{- with .Values.admin.existingSecret }}
admin: {name: {{ quote . }}, maker: user, keys: [tokens]}
{{- end }}

{{- if include "godwit.hasBackups" . }}
backup-token:
  name: {{ .Values.backup.tokenSecret | default (include "godwit.name" (list . "backup-token")) | quote }}
  maker: {{ empty .Values.backup.tokenSecret | ternary "chart" "user" }}
  keys: [tokens]
{{- end }}

{{- $hasTls := false }}
{{- range include "godwit.listeners" . | fromYaml }}
{{- $hasTls = or $hasTls .tls false }}
{{- if .pskSecretName }}
psk-{{ .portName }}: {name: {{ quote .pskSecretName }}, maker: user, keys: [keys]}
{{- end }}
{{- end }}

{{- if and $hasTls (include "godwit.tlsSecretName" (list . "clients")) }}
tls:
  name: {{ include "godwit.tlsSecretName" (list . "clients") | quote }}
  maker: {{ .Values.tls.clients.certManager.enabled | ternary "cert-manager" "user" }}
  keys: [tls.crt, tls.key]
{{- with .Values.tls.clients.caSecretName }}
client-ca: {name: {{ quote . }}, maker: user, keys: [ca.crt]}
{{- end }}
{{- end }}

{{- if include "godwit.isCluster" . }}
{{- include "godwit.clusterSecrets" . }}
{{- end }}
{{- end -}}

{{- define "godwit.clusterSecrets" -}}
{{- with .Values.cluster.existingSecret }}
cluster: {name: {{ quote . }}, maker: user, keys: [id]}
{{- else }}
cluster: {name: {{ include "godwit.name" (list . "cluster") }}, maker: chart, keys: [id]}
{{- end }}

{{- $name := include "godwit.tlsSecretName" (list . "cluster") }}
{{- if .Values.tls.cluster.certManager.enabled }}
certificates: {name: {{ quote $name }}, maker: cert-manager, keys: [ca.crt, tls.crt, tls.key]}
{{- else if $name }}
certificates: {name: {{ quote $name }}, maker: user, keys: [ca.pem, node.pem, node.key]}
{{- else }}
{{- /* A certificate that is left from a release with other ordinals would name the wrong pods. */}}
{{- $suffix := list "certificates" (int .Values.ordinals.start) | compact | join "-" }}
certificates: {name: {{ include "godwit.name" (list . $suffix) }}, maker: chart, keys: [ca.pem, node.pem, node.key]}
{{- end }}
{{- end -}}

{{/* Takes (list $ KEY) for a key of `tls`, and returns the name of its Secret if it has one. */}}
{{- define "godwit.tlsSecretName" -}}
  {{- $tls := get (first .).Values.tls (last .) -}}
  {{- if $tls.secretName -}}
    {{- $tls.secretName -}}
  {{- else if $tls.certManager.enabled -}}
    {{- include "godwit.name" . }}-tls
  {{- end -}}
{{- end -}}

{{/*
The names of the Secrets that the chart has to generate, by volume. Under `helm template`, `lookup`
finds nothing, so these are all of the chart's.
*/}}
{{- define "godwit.secretsToGenerate" -}}
{{- range $volume, $secret := include "godwit.secrets" . | fromYaml }}
{{- if and (eq $secret.maker "chart") (not (lookup "v1" "Secret" $.Release.Namespace $secret.name)) }}
{{ $volume }}: {{ $secret.name }}
{{- end }}
{{- end }}
{{- end -}}
