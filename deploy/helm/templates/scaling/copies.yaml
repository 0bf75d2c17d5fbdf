{{- /*
This Job sets the number of copies. It has the guard's labels, which the NetworkPolicy admits. The
way back from five is the guard's if there is one, because that needs no `lookup`.
*/}}
{{- $wantsFive := include "godwit.wantsFiveCopies" . }}
{{- $goesBack := and (include "godwit.hadFiveCopies" .) (not (dig "enabled" true (.Values.rolloutGuard | default dict))) }}
{{- if or .Values.cluster.threeCopies $wantsFive $goesBack }}
apiVersion: batch/v1
kind: Job
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "copies"))
    "component" "guard"
    "annotations" (dict
        "helm.sh/hook" (print "post-install,post-upgrade" (empty $wantsFive | ternary "" ",post-rollback"))
        "helm.sh/hook-output-log-policy" "hook-failed"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "component" "guard") | nindent 8 }}
      annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 8 }}
    spec:
      {{- include "godwit.commonPodFields" . | nindent 6 }}
      serviceAccountName: {{ include "godwit.serviceAccountName" . | quote }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: copies
          {{- include "godwit.commonContainerFields" . | nindent 10 }}
          command:
            - sh
            - -c
            - | {{- print (.Files.Get "files/ask_nodes.sh") (.Files.Get "files/spread_copies.sh") | trim | nindent 14 }}
          env: {{- include "godwit.askNodesEnvironment" . | nindent 12 }}
          resources: {{- toYaml .Values.hooks.resources | nindent 12 }}
      {{- include "godwit.jobTokenFields" . | indent 6 }}
{{- end }}
