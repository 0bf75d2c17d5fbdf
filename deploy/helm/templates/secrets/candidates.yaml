{{- /*
Each rendering draws new secrets, so they cannot be objects of the release. This hook holds them as
candidates, and the Job creates those that do not exist. They get no label with the instance, by
which Argo CD would take them for its own and prune them.
*/}}
{{- with include "godwit.secretsToGenerate" . | fromYaml }}
apiVersion: v1
kind: Secret
{{ include "godwit.hookMetadata" (list $ -1) }}
data:
  {{- range $volume, $name := . }}
  {{- $data := include (print "godwit.generate." $volume) $ | fromYaml }}
  {{ $name }}: {{ include "godwit.candidate" (list $ $name $data) | b64enc | quote }}
  {{- end }}
{{- end }}
