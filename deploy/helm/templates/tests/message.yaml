{{- /* A message is sent only if the chart knows a way in: a password, a plain port and no rules. */}}
{{- $credentials := (include "godwit.secrets" . | fromYaml).credentials }}
{{- $hosts := include "godwit.nodeHosts" . | fromYamlArray }}
{{- $mqtt := .Values.listeners.mqtt }}
apiVersion: v1
kind: Pod
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "test"))
    "component" "test"
    "annotations" (merge (dict "helm.sh/hook" "test") (.Values.hooks.podAnnotations | default dict))) }}
spec:
  {{- include "godwit.commonPodFields" . | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: test
      {{- include "godwit.commonContainerFields" . | nindent 6 }}
      command:
        - sh
        - -c
        - | {{- .Files.Get "files/test_release.sh" | trim | nindent 10 }}
      env:
        - name: NODES
          value: {{ slice $hosts 0 (min .Values.replicaCount (len $hosts)) | join " " | quote }}
        {{- if and $credentials $mqtt.enabled (not $mqtt.proxyProtocol) (not .Values.auth.rules) }}
        - {name: MQTT_HOST, value: {{ include "godwit.fullname" . | quote }}}
        - {name: MQTT_PORT, value: {{ quote $mqtt.port }}}
        - {name: MQTT_USER, value: {{ quote .Values.auth.firstUser }}}
        - name: MQTT_PASSWORD
          valueFrom: {secretKeyRef: {name: {{ quote $credentials.name }}, key: password}}
        {{- end }}
      resources: {{- toYaml .Values.hooks.resources | nindent 8 }}
