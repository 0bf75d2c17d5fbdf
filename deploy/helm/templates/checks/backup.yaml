{{- /* Refuses backups that could not work, and a restore that would restore nothing. */}}
{{- $restores := (.Values.restore).snapshot }}

{{- if or (include "godwit.hasBackups" .) $restores }}
  {{- $backup := .Values.backup | default dict }}
  {{- if not (and ($backup.image).repository ($backup.image).tag $backup.deadlineSeconds) }}
    {{- fail "Some values of backup are missing. After an earlier chart, upgrade with --reset-then-reuse-values." }}
  {{- else if not (and $backup.repository $backup.secretName) }}
    {{- fail "backup.schedule and restore.snapshot need backup.repository and backup.secretName." }}
  {{- else if include "godwit.isBeforeLevelFour" . }}
    {{- fail "backup.schedule and restore.snapshot need an image of version 0.4.0 or later." }}
  {{- else if not (dig "storage" "enabled" true (.Values.config | default dict)) }}
    {{- fail "A node with config.storage.enabled=false has no store to back up or to restore." }}
  {{- end }}
{{- end }}

{{- if include "godwit.hasBackups" . }}
  {{- $node := .Values.backup.node | default dict }}
  {{- $hasTls := $node.url | default "" | hasPrefix "https:" | or (and (not $node.url) (dig "http" "certificate_file" "" (.Values.config | default dict))) }}
  {{- if and $node.caSecretName (not $hasTls) }}
    {{- fail "backup.node.caSecretName needs config.http.certificate_file, or https in backup.node.url." }}
  {{- end }}
{{- end }}

{{- if $restores }}
  {{- $installed := include "godwit.installed" . | fromYaml }}
  {{- $claim := printf "data-%s" (include "godwit.podName" (list . 0)) }}
  {{- if and $installed (ne $installed.restored .Values.restore.snapshot) }}
    {{- fail (cat "Only a new installation restores. Uninstall this release, delete its claims, and install it"
        "with restore.snapshot.") }}
  {{- else if and (not $installed) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
    {{- fail (cat "The claim" $claim "exists, and a restore needs empty volumes. Delete the claims of all pods,"
        "or go on with their data and without restore.snapshot.") }}
  {{- end }}
{{- end }}
