{{/* Takes a dict with `root`, the names of its `scripts`, `env` and `mounts`. These are fields of a container. */}}
{{- define "godwit.restoreContainerFields" -}}
  {{- $root := .root -}}
  {{- $script := "" -}}
  {{- range prepend .scripts "match_backup" -}}
    {{- $script = print $script ($root.Files.Get (printf "files/%s.sh" .)) -}}
  {{- end -}}
  {{- include "godwit.backupsContainerFields" (dict "root" $root "script" $script "mounts" .mounts
      "name" ($root.Values.restore.from | default (include "godwit.backupName" $root))
      "env" (print (include "godwit.matchEnvironment" $root) "\n" (toYaml .env))) -}}
{{- end -}}

{{/* These are the variables of files/match_backup.sh, and those for the API server. */}}
{{- define "godwit.matchEnvironment" -}}
{{- $shards := dict "value" (dig "storage" "shards" "" (.Values.config | default dict) | toString) }}
{{- range .Values.extraEnv }}
  {{- if eq .name "GODWIT_STORAGE__SHARDS" }}
    {{- $shards = . }}
  {{- end }}
{{- end }}
- {name: ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
- {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
- {name: SNAPSHOT, value: {{ quote .Values.restore.snapshot }}}
- {{ merge (dict "name" "SHARDS") $shards | toJson }}
{{- with (include "godwit.secrets" . | fromYaml).cluster }}
- {name: CLUSTER_SECRET, value: {{ quote .name }}}
- name: CLUSTER_ID
  valueFrom: {secretKeyRef: {name: {{ quote .name }}, key: id, optional: true}}
{{- end }}
{{- end -}}

{{/* Only these containers of a node's pod get the keys of the repository, and a token for the API server. */}}
{{- define "godwit.restoreContainers" -}}
{{- $note := include "godwit.name" (list . "restored") -}}
{{ include "godwit.resticContainer" . }}
- name: restore
  {{- include "godwit.restoreContainerFields" (dict "root" . "scripts" (list "ask_kubernetes" "restore_once")
      "env" (list
          (dict "name" "POD_NAME" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.name")))
          (dict "name" "FIRST_POD" "value" (include "godwit.podName" (list . 0)))
          (dict "name" "DATA" "value" "/data")
          (dict "name" "NOTE" "value" $note)
          (dict "name" "RESTORED" "valueFrom" (dict "configMapKeyRef" (dict "name" $note "key" "restored" "optional" true))))
      "mounts" (list
          (dict "name" "data" "mountPath" "/data")
          (dict "name" "restore-account" "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount" "readOnly" true)))
      | nindent 2 }}
  resources: {{- toYaml .Values.resources | nindent 4 }}
{{- end -}}

{{- define "godwit.restoreVolumes" -}}
{{ include "godwit.backupsVolumes" (list . dict) }}
- name: restore-account
  projected:
    sources:
      - serviceAccountToken: {path: token}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
{{- end -}}
