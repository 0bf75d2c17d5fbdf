{{- define "godwit.saveEnvironment" -}}
{{- $backup := .Values.backup }}
{{- $scheme := empty (dig "http" "certificate_file" "" (.Values.config | default dict)) | ternary "http" "https" }}
{{- $url := printf "%s://%s.%s.svc:9883" $scheme (include "godwit.name" (list . "admin")) .Release.Namespace }}
{{- $flags := list }}
{{- range $period, $count := $backup.keep }}
  {{- if int $count }}
    {{- $flags = append $flags (printf "--keep-%s=%d" $period (int $count)) }}
  {{- end }}
{{- end }}
- {name: BACKUP_URL, value: {{ ($backup.node).url | default $url | quote }}}
- {name: BACKUP_TOKEN_FILE, value: /token/token}
{{- if ($backup.node).caSecretName }}
- {name: BACKUP_NODE_CA_FILE, value: /node-ca/ca.crt}
{{- end }}
- {name: BACKUP_KEEP, value: {{ join " " $flags | quote }}}
{{- end -}}

{{- if include "godwit.hasBackups" . }}
{{- $backup := .Values.backup }}
{{- $mounts := list (dict "name" "token" "mountPath" "/token" "readOnly" true) }}
{{- if ($backup.node).caSecretName }}
  {{- $mounts = append $mounts (dict "name" "node-ca" "mountPath" "/node-ca" "readOnly" true) }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.cronJobName" .) "component" "backup") }}
spec:
  schedule: {{ quote $backup.schedule }}
  {{- with $backup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  suspend: {{ $backup.suspend | default false }}
  # A node makes one backup at a time.
  concurrencyPolicy: Forbid
  # Without a failed Job, its alert ends and its log is gone.
  failedJobsHistoryLimit: 2
  jobTemplate:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "component" "backup") | nindent 8 }}
    spec:
      # A backup fails if its node restarts meanwhile, as in a rollout.
      backoffLimit: 3
      activeDeadlineSeconds: {{ int $backup.deadlineSeconds }}
      template:
        {{- include "godwit.backupPodFields" (list . "backup") | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "godwit.backupsContainerFields" (dict "root" . "name" (include "godwit.backupName" .)
                  "script" "backups save" "env" (include "godwit.saveEnvironment" .) "mounts" $mounts) | nindent 14 }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
          volumes:
            {{- include "godwit.backupsVolumes" (list . $backup.scratch) | nindent 12 }}
            - name: token
              secret:
                secretName: {{ (get (include "godwit.secrets" . | fromYaml) "backup-token").name | quote }}
                defaultMode: 0440
                items: [{key: token, path: token}]
            {{- with ($backup.node).caSecretName }}
            - name: node-ca
              secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
            {{- end }}
{{- end }}
