{{- /* This Job turns the cluster over to three copies. It has the guard's labels, which the NetworkPolicy admits. */}}
{{- if .Values.cluster.threeCopies }}
apiVersion: batch/v1
kind: Job
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "copies"))
    "component" "guard"
    "annotations" (dict
        "helm.sh/hook" "post-install,post-upgrade"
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
