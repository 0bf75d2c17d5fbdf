{{- $annotations := dict "checksum/config" (include "godwit.configFiles" . | sha256sum) }}
{{- if not (or .Values.metrics.serviceMonitor.enabled .Values.metrics.podMonitor.enabled) }}
  {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9883") }}
{{- end }}
{{- $mountedSecrets := omit (include "godwit.secrets" . | fromYaml) "cluster" }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "godwit.metadata" (dict "root" .) }}
spec:
  replicas: {{ .Values.replicaCount }}
  {{- with .Values.ordinals.start }}
  ordinals: {start: {{ int . }}}
  {{- end }}
  serviceName: {{ include "godwit.name" (list . "nodes") | quote }}
  # A node is ready only with a majority, so the pods must not start one by one.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {{- toYaml .Values.persistence.retention | nindent 4 }}
  selector:
    matchLabels: {{- include "godwit.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "labels" .Values.podLabels) | nindent 8 }}
      annotations: {{- mergeOverwrite $annotations (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "godwit.commonPodFields" . | nindent 6 }}
      {{- include "godwit.placement" . | nindent 6 }}
      serviceAccountName: {{ include "godwit.serviceAccountName" . | quote }}
      automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- with .Values.extraInitContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: godwit
          {{- include "godwit.commonContainerFields" . | nindent 10 }}
          args: [serve]
          env:
            {{- include "godwit.environment" . | nindent 12 }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            {{- range include "godwit.listeners" . | fromYaml }}
            - {name: {{ .portName }}, containerPort: {{ .containerPort }}}
            {{- end }}
            - {name: cluster, containerPort: 7000}
            - {name: http, containerPort: 9883}
          {{- range $probe, $path := dict "startup" "/livez" "liveness" "/livez" "readiness" "/readyz" }}
          {{ $probe }}Probe:
            httpGet: {path: {{ $path }}, port: http}
            {{- with get $.Values.probes $probe }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- end }}
          lifecycle:
            # The Services forget the pod meanwhile. On SIGTERM the node drains, and stays a member.
            preStop:
              exec: {command: [sleep, {{ int .Values.preStopSeconds | quote }}]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /config, readOnly: true}
            {{- range $volume, $_ := $mountedSecrets }}
            - {name: {{ $volume }}, mountPath: /{{ $volume }}, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
        {{- with .Values.extraContainers }}{{ toYaml . | nindent 8 }}{{ end }}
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
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
