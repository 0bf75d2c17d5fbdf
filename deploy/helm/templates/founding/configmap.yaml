{{- /*
With `once` the Job adds the key. Upgrades keep a key that no rendering has, and an uninstallation
takes it away, so that the next installation may begin with empty volumes.
*/}}
{{- $founding := include "godwit.founding" . }}
{{- if has $founding (list "once" "never") }}
apiVersion: v1
kind: ConfigMap
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "founded"))) }}
{{- if eq $founding "never" }}
data:
  {{ include "godwit.foundingKey" . | quote }}: "false"
{{- end }}
{{- end }}
