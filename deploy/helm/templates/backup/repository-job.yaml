{{- /*
Creates the repository, and tries until it has. It is no hook, so that a server that is down holds up
no upgrade. A Job is immutable, so its name follows its content.
*/}}
{{- define "godwit.repositoryJob" -}}
backoffLimit: 1000000
template:
  {{- include "godwit.backupPodFields" (list . "repository") | nindent 2 }}
    restartPolicy: OnFailure
    containers:
      - name: init
        {{- include "godwit.backupsContainerFields" (dict "root" . "name" "" "script" "backups init" "env" "") | nindent 8 }}
        resources: {{- toYaml .Values.backup.resources | nindent 10 }}
    volumes: {{- include "godwit.backupsVolumes" (list . dict) | nindent 6 }}
{{- end -}}

{{- if include "godwit.hasBackups" . }}
{{- $job := include "godwit.repositoryJob" . }}
apiVersion: batch/v1
kind: Job
{{ include "godwit.metadata" (dict "root" . "component" "repository"
    "name" (printf "%s-%s" (include "godwit.name" (list . "repository") | trunc 54) (sha256sum $job | trunc 8))) }}
spec: {{- $job | nindent 2 }}
{{- end }}
