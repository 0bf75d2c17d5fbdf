{{- /* Refuses a Secret for which the pods would wait. */}}

{{- if and .Values.checkSecrets (include "godwit.seesKubernetes" .) }}
  {{- range $secret := merge (include "godwit.secrets" . | fromYaml) (include "godwit.backupSecrets" . | fromYaml) }}
    {{- $found := lookup "v1" "Secret" $.Release.Namespace $secret.name }}
    {{- if and (not $found) (eq $secret.maker "user") }}
      {{- fail (cat "The Secret" $secret.name "is missing. Create it in the namespace"
          $.Release.Namespace "with" (join " and " $secret.keys)
          "in it, or set checkSecrets=false if it is made later.") }}
    {{- end }}
    {{- range $secret.keys }}
      {{- if and $found (not (hasKey ($found.data | default dict) .)) }}
        {{- fail (printf "The Secret %s lacks the key %s." $secret.name .) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
