{{/* The template of the nodes' pods. The context of an edge node has `isEdge`. */}}
{{- define "godwit.nodePod" -}}
{{- $annotations := dict "checksum/config" (include "godwit.configFiles" . | sha256sum) }}
{{- if not (or .Values.metrics.serviceMonitor.enabled .Values.metrics.podMonitor.enabled) }}
  {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9883") }}
{{- end }}
{{- $connectorSecret := and (not .isEdge) (.Values.connectors).existingSecret }}
{{- $mountedSecrets := omit (include "godwit.secrets" . | fromYaml) "cluster" -}}
metadata:
  labels: {{- include "godwit.labels" (dict "root" . "labels" .Values.podLabels) | nindent 4 }}
  annotations: {{- mergeOverwrite $annotations (.Values.podAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- include "godwit.commonPodFields" . | nindent 2 }}
  {{- include "godwit.placement" . | nindent 2 }}
  serviceAccountName: {{ include "godwit.serviceAccountName" . | quote }}
  automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
  terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
  {{- if or (include "godwit.restores" .) .Values.extraInitContainers }}
  initContainers:
    {{- with .Values.extraInitContainers }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- if include "godwit.restores" . }}{{ include "godwit.restoreContainers" . | nindent 4 }}{{ end }}
  {{- end }}
  containers:
    - name: godwit
      {{- include "godwit.commonContainerFields" . | nindent 6 }}
      {{- if .isEdge }}
      command: {{- include "godwit.edgeCommand" . | nindent 8 }}
      {{- end }}
      args: [serve]
      env:
        {{- include "godwit.environment" . | nindent 8 }}
        {{- with .Values.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        {{- range include "godwit.listeners" . | fromYaml }}
        - {name: {{ .portName }}, containerPort: {{ .containerPort }}{{ with .protocol }}, protocol: {{ . }}{{ end }}}
        {{- end }}
        - {name: cluster, containerPort: 7000}
        - {name: http, containerPort: 9883}
      {{- range $probe, $path := dict "startup" "/livez" "liveness" "/livez" "readiness" "/readyz" }}
      {{ $probe }}Probe:
        httpGet: {path: {{ $path }}, port: http}
        {{- with get $.Values.probes $probe }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- end }}
      lifecycle:
        # The Services forget the pod meanwhile. On SIGTERM the node drains, and {{ empty .isEdge | ternary "stays a member" "leaves" }}.
        preStop:
          exec: {command: [sleep, {{ int .Values.preStopSeconds | quote }}]}
      resources: {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        {{- if not .isEdge }}
        - {name: data, mountPath: /data}
        {{- end }}
        - {name: tmp, mountPath: /tmp}
        - {name: config, mountPath: /config, readOnly: true}
        {{- range $volume, $_ := $mountedSecrets }}
        - {name: {{ $volume }}, mountPath: /{{ $volume }}, readOnly: true}
        {{- end }}
        {{- if $connectorSecret }}
        - {name: connectors, mountPath: /connectors, readOnly: true}
        {{- end }}
        {{- if .Values.auth.filesSecret }}
        - {name: authenticators, mountPath: /authenticators, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- with .Values.extraContainers }}{{ toYaml . | nindent 4 }}{{ end }}
  volumes:
    - name: tmp
      emptyDir: {}
    - name: config
      configMap: {name: {{ include "godwit.fullname" . | quote }}}
    {{- range $volume, $secret := $mountedSecrets }}
    - name: {{ $volume }}
      secret:
        secretName: {{ quote $secret.name }}
        defaultMode: 0440
        items:
          {{- range $secret.keys }}
          - {key: {{ . }}, path: {{ . }}}
          {{- end }}
    {{- end }}
    {{- with $connectorSecret }}
    - name: connectors
      secret: {secretName: {{ quote . }}, defaultMode: 0440}
    {{- end }}
    {{- with .Values.auth.filesSecret }}
    - name: authenticators
      secret: {secretName: {{ quote . }}, defaultMode: 0440}
    {{- end }}
    {{- if include "godwit.restores" . }}{{ include "godwit.restoreVolumes" . | nindent 4 }}{{ end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end -}}

{{/* It changes when the pods have to restart. */}}
{{- define "godwit.nodePodChecksum" -}}
  {{- include "godwit.nodePod" . | fromYaml | toJson | sha256sum -}}
{{- end -}}
