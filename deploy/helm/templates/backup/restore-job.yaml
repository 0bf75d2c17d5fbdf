{{- /*
Refuses an installation that could not restore, before it has volumes. It runs before the Job that
generates Secrets, and with its rights, so that the cluster gets the id of the snapshot.
*/}}
{{- if and (include "godwit.restores" .) (not (include "godwit.installed" .)) }}
{{- $idSecret := (include "godwit.secretsToGenerate" . | fromYaml).cluster }}
{{- $scripts := list "prepare_restore" }}
{{- $env := list (dict "name" "CANDIDATES" "value" "/scratch/candidates") }}
{{- $account := .Values.serviceAccount.create | ternary "default" (include "godwit.serviceAccountName" .) }}
{{- if $idSecret }}
  {{- $scripts = append $scripts "create_secrets" }}
  {{- $env = append $env (dict "name" "CANDIDATE" "value" (include "godwit.candidate" (list . $idSecret (dict "id" "ID")))) }}
  {{- $account = include "godwit.name" (list . "keygen") }}
{{- end }}
apiVersion: batch/v1
kind: Job
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "restore"))
    "component" "restore"
    "annotations" (dict
        "helm.sh/hook" "pre-install,pre-upgrade"
        "helm.sh/hook-weight" "-1"
        "helm.sh/hook-output-log-policy" "hook-failed"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "component" "restore") | nindent 8 }}
      annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 8 }}
    spec:
      {{- include "godwit.commonPodFields" . | nindent 6 }}
      serviceAccountName: {{ quote $account }}
      automountServiceAccountToken: {{ not (empty $idSecret) }}
      restartPolicy: Never
      initContainers: {{- include "godwit.resticContainer" . | nindent 8 }}
      containers:
        - name: check
          {{- include "godwit.restoreContainerFields" (dict "root" . "scripts" $scripts "env" $env) | nindent 10 }}
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
      volumes: {{- include "godwit.backupsVolumes" (list . dict) | nindent 8 }}
{{- end }}
