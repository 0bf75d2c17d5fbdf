{{/* The notes show the password too, so it is kept in the context that all templates share. */}}
{{- define "godwit.candidatePassword" -}}
  {{- $_ := set . "candidatePassword" (.candidatePassword | default (randAlphaNum 24)) -}}
  {{- .candidatePassword -}}
{{- end -}}

{{/* Takes NAME:ROLE. The key `tokens` has the line that `godwit token` would write for the key `token`. */}}
{{- define "godwit.newToken" -}}
{{- $token := printf "godwit_%s" (randBytes 32 | sha256sum) -}}
token: {{ quote $token }}
tokens: {{ printf "%s:%s\n" . (sha256sum $token) | quote }}
{{- end -}}

{{- define "godwit.generate.credentials" -}}
password: {{ include "godwit.candidatePassword" . | quote }}
{{ include "godwit.newToken" "admin:all" }}
{{- end -}}

{{- define "godwit.generate.backup-token" -}}
  {{- include "godwit.newToken" "scheduled-backup:backup" -}}
{{- end -}}

{{- define "godwit.generate.cluster" -}}
id: {{ randBytes 32 | sha256sum | trunc 32 | quote }}
{{- end -}}

{{/* The authority outlasts the certificate, and its key is kept for the renewal. No node mounts it. */}}
{{- define "godwit.generate.certificates" -}}
{{- /* The Secret is never changed, so it names the edge nodes before there are any. */ -}}
{{- $hosts := append (include "godwit.nodeHosts" . | fromYamlArray) (printf "*.%s" (include "godwit.edgeDomain" .)) -}}
{{- $authority := genCAWithKey "godwit-cluster" 10950 (genPrivateKey "ecdsa") -}}
{{- $node := genSignedCertWithKey "godwit-node" nil $hosts 3650 $authority (genPrivateKey "ecdsa") -}}
ca.pem: {{ quote $authority.Cert }}
ca.key: {{ quote $authority.Key }}
node.pem: {{ quote $node.Cert }}
node.key: {{ quote $node.Key }}
{{- end -}}

{{/* Takes (list $ NAME DATA), and returns the JSON of a Secret for files/create_secrets.sh. */}}
{{- define "godwit.candidate" -}}
  {{- toJson (dict
      "apiVersion" "v1"
      "kind" "Secret"
      "metadata" (dict "name" (index . 1) "labels" (include "godwit.selector" (first .) | fromYaml))
      "stringData" (last .)) -}}
{{- end -}}

{{/* Takes (list $ WEIGHT), and returns the metadata of the Job or of an object that it needs. */}}
{{- define "godwit.hookMetadata" -}}
  {{- include "godwit.metadata" (dict
      "root" (first .)
      "name" (include "godwit.name" (list (first .) "keygen"))
      "component" "keygen"
      "annotations" (dict
          "helm.sh/hook" "pre-install,pre-upgrade"
          "helm.sh/hook-weight" (last . | toString)
          "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) -}}
{{- end -}}
