{{/* These two return nothing if that part is off. `--reuse-values` of an earlier chart has neither group. */}}
{{- define "godwit.hasBackups" -}}
  {{- if (.Values.backup).schedule }}true{{ end -}}
{{- end -}}

{{- define "godwit.restores" -}}
  {{- if and (.Values.restore).snapshot .Values.backup (not .isEdge) }}true{{ end -}}
{{- end -}}

{{/* The name of this release's snapshots, which restic calls their host. */}}
{{- define "godwit.backupName" -}}
  {{- .Values.backup.name | default (printf "%s/%s" .Release.Namespace (include "godwit.fullname" .)) -}}
{{- end -}}

{{/* The name of a CronJob has at most 52 characters. The alert GodwitBackupFailed looks for `godwit` and this ending. */}}
{{- define "godwit.cronJobName" -}}
  {{- $name := include "godwit.fullname" . -}}
  {{- if or (gt (len $name) 45) (not (contains "godwit" $name)) -}}
    {{- $name = printf "%s-%s-godwit" (trunc 29 $name) (sha256sum $name | trunc 8) -}}
  {{- end -}}
  {{- $name }}-backup
{{- end -}}

{{/* The user's Secrets that these containers read and no node does, in the form of godwit.secrets. */}}
{{- define "godwit.backupSecrets" -}}
{{- $backup := .Values.backup | default dict }}
{{- if or (include "godwit.hasBackups" .) (include "godwit.restores" .) }}
{{- range $purpose, $secret := dict
    "repository" (list $backup.secretName "RESTIC_PASSWORD") "repository-ca" (list $backup.caSecretName "ca.crt")
    "node-ca" (list ($backup.node).caSecretName "ca.crt") "token" (list $backup.tokenSecret "token") }}
{{- if first $secret }}
{{ $purpose }}: {name: {{ first $secret | quote }}, maker: user, keys: [{{ last $secret }}]}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
This container copies restic into the volume `restic`. All scripts then run in Godwit's image, where
both programs can check each other's work.
*/}}
{{- define "godwit.resticContainer" -}}
{{- $image := .Values.backup.image | default dict -}}
- name: restic
  {{- include "godwit.commonContainerFields" (dict "Chart" .Chart "Values" (dict
      "image" (merge (dict "pullPolicy" .Values.image.pullPolicy) $image)
      "securityContext" .Values.securityContext)) | nindent 2 }}
  command: [cp, /usr/bin/restic, /restic/restic]
  resources: {{- toYaml .Values.hooks.resources | nindent 4 }}
  volumeMounts:
    - {name: restic, mountPath: /restic}
{{- end -}}

{{/*
Takes a dict with `root`, `name` of the snapshots, the texts `script` and `env`, and a list `mounts`. It
returns most fields of a container whose script may call the function `backups`.
*/}}
{{- define "godwit.backupsContainerFields" -}}
{{- $backup := .root.Values.backup -}}
{{ include "godwit.commonContainerFields" .root }}
command:
  - sh
  - -c
  - | {{- printf "backups() (\n%s)\n%s" (.root.Files.Get "files/backups.sh") .script | trim | nindent 4 }}
envFrom:
  - secretRef: {name: {{ quote $backup.secretName }}}
env:
  - {name: PATH, value: "/restic:/usr/local/bin:/usr/bin:/bin"}
  - {name: RESTIC_REPOSITORY, value: {{ quote $backup.repository }}}
  {{- if $backup.caSecretName }}
  - {name: RESTIC_CACERT, value: /repository-ca/ca.crt}
  {{- end }}
  - {name: BACKUP_NAME, value: {{ quote .name }}}
  - {name: BACKUP_FOLDER, value: /scratch}
  {{- .env | trim | nindent 2 }}
  {{- with $backup.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
volumeMounts:
  - {name: restic, mountPath: /restic, readOnly: true}
  - {name: restic-scratch, mountPath: /scratch}
  {{- if $backup.caSecretName }}
  - {name: repository-ca, mountPath: /repository-ca, readOnly: true}
  {{- end }}
  {{- range .mounts }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}

{{/* Takes (list $ COMPONENT). The template of the pods of both Jobs begins with this. */}}
{{- define "godwit.backupPodFields" -}}
{{- with first . -}}
metadata:
  labels: {{- include "godwit.labels" (dict "root" . "component" (last $)) | nindent 4 }}
  annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 4 }}
spec:
  {{- include "godwit.commonPodFields" . | nindent 2 }}
  serviceAccountName: {{ .Values.backup.serviceAccountName | default (include "godwit.serviceAccountName" .) | quote }}
  automountServiceAccountToken: false
  initContainers: {{- include "godwit.resticContainer" . | nindent 4 }}
{{- end -}}
{{- end -}}

{{/* Takes (list $ SOURCE), where SOURCE is that of the scratch volume, or empty. */}}
{{- define "godwit.backupsVolumes" -}}
- {name: restic, emptyDir: {}}
- {{ merge (dict "name" "restic-scratch") (last . | default (dict "emptyDir" dict)) | toJson }}
{{- with (first .).Values.backup.caSecretName }}
- name: repository-ca
  secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- end -}}
