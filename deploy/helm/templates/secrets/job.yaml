{{- if include "godwit.secretsToGenerate" . }}
{{- $name := include "godwit.name" (list . "keygen") }}
apiVersion: batch/v1
kind: Job
{{ include "godwit.hookMetadata" (list . 0) }}
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "component" "keygen") | nindent 8 }}
      annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 8 }}
    spec:
      {{- include "godwit.commonPodFields" . | nindent 6 }}
      serviceAccountName: {{ quote $name }}
      restartPolicy: Never
      containers:
        - name: keygen
          {{- include "godwit.commonContainerFields" . | nindent 10 }}
          command:
            - sh
            - -c
            - | {{- .Files.Get "files/create_secrets.sh" | trim | nindent 14 }}
          env:
            - {name: ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - {name: CANDIDATES, value: /candidates}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
          resources: {{- toYaml .Values.hooks.resources | nindent 12 }}
          volumeMounts:
            - {name: candidates, mountPath: /candidates, readOnly: true}
      volumes:
        - name: candidates
          secret: {secretName: {{ quote $name }}}
{{- end }}
