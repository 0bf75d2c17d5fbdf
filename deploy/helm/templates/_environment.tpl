{{/*
The options that have to fit the pod's ports and volumes. They are variables, which Kubernetes fills
from Secrets and the pod's name. They are the same for 3 to 32 nodes, so scaling restarts no
pod.
*/}}
{{- define "godwit.environment" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- {name: GODWIT_CONFIG, value: /config/godwit.toml}
- {name: GODWIT_STORAGE__DIRECTORY, value: /data/node}
- {name: GODWIT_HTTP__BIND, value: "*:9883"}
{{- $knowsAuto := not (regexMatch `^v?0\.[12]\b` .Values.image.tag) }}
{{- $isUnknown := and .Values.image.digest (not .Values.image.tag) }}
{{- if and .Values.autoThreads $knowsAuto (not $isUnknown) }}
{{- include "godwit.threadEnvironment" . }}
{{- end }}
{{- include "godwit.listenerEnvironment" . }}
{{- include "godwit.accessEnvironment" . }}
{{- if include "godwit.isCluster" . }}
{{- include "godwit.clusterEnvironment" . }}
{{- end }}
{{- end -}}

{{/*
Threads follow the CPU limit, or else the request: a pod without a limit sees the whole machine.
Version 0.2 ignores these variables, but would refuse the options in its file.
*/}}
{{- define "godwit.threadEnvironment" -}}
{{- $options := dict "default_threads" "auto" }}
{{- $resources := .Values.resources | default dict }}
{{- if not ($resources.limits).cpu }}
  {{- $request := ($resources.requests).cpu | default 1 | toString }}
  {{- $millicores := mulf (trimSuffix "m" $request) (hasSuffix "m" $request | ternary 1 1000) }}
  {{- $_ := set $options "auto_millicores_max" (max 1 $millicores) }}
{{- end }}
{{- range .Values.extraEnv }}
  {{- if hasPrefix "GODWIT_" .name }}
    {{- $_ := unset $options (trimPrefix "GODWIT_" .name | lower) }}
  {{- end }}
{{- end }}
{{- range $option, $value := $options }}
{{- if not (hasKey ($.Values.config | default dict) $option) }}
- {name: GODWIT_{{ upper $option }}, value: {{ quote $value }}}
{{- end }}
{{- end }}
{{- end -}}

{{- define "godwit.listenerEnvironment" -}}
{{- range include "godwit.listeners" . | fromYaml }}
{{- $prefix := printf "GODWIT_LISTENER__%s" (upper .section) }}
- {name: {{ $prefix }}__BIND, value: "*:{{ .containerPort }}"}
{{- if .proxyProtocol }}
- {name: {{ $prefix }}__PROXY_PROTOCOL, value: "true"}
{{- end }}
{{- if .pskSecretName }}
- {name: {{ $prefix }}__PSK_FILE, value: /psk-{{ .portName }}/keys}
{{- end }}
{{- if and .tls (include "godwit.tlsSecretName" (list $ "clients")) }}
- {name: {{ $prefix }}__CERTIFICATE_FILE, value: /tls/tls.crt}
- {name: {{ $prefix }}__KEY_FILE, value: /tls/tls.key}
{{- $asksClients := ne (dig "listener" .section "client_certificates" "off" ($.Values.config | default dict)) "off" }}
{{- if and $asksClients $.Values.tls.clients.caSecretName }}
- {name: {{ $prefix }}__CLIENT_CA_FILE, value: /client-ca/ca.crt}
{{- end }}
{{- end }}
{{- end }}
{{- if not .Values.listeners.mqtt.enabled }}
- {name: GODWIT_LISTENER__TCP__BIND, value: "localhost:{{ include "godwit.localPort" . }}"}
{{- else if .Values.listeners.mqtt.proxyProtocol }}
- {name: GODWIT_LISTENER__TCP__1__BIND, value: "localhost:{{ include "godwit.localPort" . }}"}
{{- end }}
{{- end -}}

{{- define "godwit.accessEnvironment" -}}
{{- $secrets := include "godwit.secrets" . | fromYaml }}
{{- with $secrets.credentials }}
- name: FIRST_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ quote .name }}, key: password}}
- name: GODWIT_ACCESS__FIRST_USER
  value: {{ printf "%s:$(FIRST_PASSWORD)" $.Values.auth.firstUser | quote }}
{{- else }}
- {name: GODWIT_ACCESS__PASSWORD_FILE, value: /users/passwords}
{{- end }}
{{- if .Values.auth.rules }}
- {name: GODWIT_ACCESS__RULES_FILE, value: /config/rules}
{{- end }}
{{- if $secrets.admin }}
- {name: GODWIT_HTTP__TOKENS_FILE, value: /admin/tokens}
{{- else if $secrets.credentials }}
- {name: GODWIT_HTTP__TOKENS_FILE, value: /credentials/tokens}
{{- end }}
{{- if get $secrets "backup-token" }}
- {name: GODWIT_HTTP__BACKUP_TOKENS_FILE, value: /backup-token/tokens}
{{- end }}
{{- end -}}

{{- define "godwit.clusterEnvironment" -}}
{{- $secrets := include "godwit.secrets" . | fromYaml }}
{{- $founders := slice (include "godwit.nodeHosts" . | fromYamlArray) 0 3 }}
{{- $domain := include "godwit.name" (list . "nodes") }}
{{- if .isEdge }}
{{- $domain = include "godwit.edgeDomain" . }}
- {name: GODWIT_CLUSTER__ROLE, value: edge}
- name: POD_IP
  valueFrom: {fieldRef: {fieldPath: status.podIP}}
{{- end }}
- name: GODWIT_CLUSTER__SELF
  value: "$(POD_NAME).{{ $domain }}:7000"
- name: GODWIT_CLUSTER__MEMBERS
  value: "{{ join ":7000 " $founders }}:7000"
- name: GODWIT_CLUSTER__ID
  valueFrom: {secretKeyRef: {name: {{ quote $secrets.cluster.name }}, key: id}}
{{- if and (include "godwit.founding" .) (include "godwit.restores" .) }}
- {name: GODWIT_CLUSTER__MAY_FOUND, value: "false"}
{{- else if include "godwit.founding" . }}
- name: GODWIT_CLUSTER__MAY_FOUND
  valueFrom:
    configMapKeyRef: {name: {{ include "godwit.name" (list . "founded") | quote }}, key: {{ include "godwit.foundingKey" . | quote }}, optional: true}
{{- end }}
{{- with .Values.cluster.zoneLabel }}
- name: GODWIT_CLUSTER__ZONE
  valueFrom: {fieldRef: {fieldPath: {{ printf "metadata.labels['%s']" . | quote }}}}
{{- end }}
- {name: GODWIT_CLUSTER__BIND, value: "*:7000"}
{{- range $position, $file := list "CA" "CERTIFICATE" "KEY" }}
- {name: GODWIT_CLUSTER__{{ $file }}_FILE, value: /certificates/{{ index $secrets.certificates.keys $position }}}
{{- end }}
{{- end -}}
