{{/*
The enabled listeners by name: their values, and what is fixed about each kind.
The port name `http` belongs to the administration, and monitors scrape every port of that name.
*/}}
{{- define "godwit.listeners" -}}
  {{- $kinds := dict
      "mqtt" (dict "section" "tcp" "containerPort" 1883 "appProtocol" "mqtt")
      "mqtts" (dict "section" "tls" "containerPort" 8883 "appProtocol" "secure-mqtt" "tls" true)
      "ws" (dict "section" "ws" "containerPort" 8083 "appProtocol" "kubernetes.io/ws")
      "wss" (dict "section" "wss" "containerPort" 8084 "appProtocol" "kubernetes.io/wss" "tls" true)
      "coap" (dict "section" "coap" "containerPort" 5683 "appProtocol" "coap" "protocol" "UDP")
      "coaps" (dict "section" "coaps" "containerPort" 5684 "appProtocol" "coaps" "protocol" "UDP" "tls" true)
      "amqp" (dict "section" "amqp" "containerPort" 5672 "appProtocol" "amqp")
      "amqps" (dict "section" "amqps" "containerPort" 5671 "appProtocol" "amqps" "tls" true)
      "http" (dict "section" "http" "containerPort" 8080 "appProtocol" "http" "portName" "http-door")
      "https" (dict "section" "https" "containerPort" 8443 "appProtocol" "https" "portName" "https-door" "tls" true) -}}
  {{- $enabled := dict -}}
  {{- range $name, $listener := .Values.listeners -}}
    {{- if $listener.enabled -}}
      {{- $kind := get $kinds $name -}}
      {{- $_ := set $enabled $name (merge $kind $listener (dict "portName" $name "port" $kind.containerPort)) -}}
    {{- end -}}
  {{- end -}}
  {{- toYaml $enabled -}}
{{- end -}}

{{/* Takes (list $ PROTOCOL), and returns the enabled listeners on TCP or on UDP. */}}
{{- define "godwit.listenersOn" -}}
  {{- $chosen := dict -}}
  {{- range $name, $listener := include "godwit.listeners" (first .) | fromYaml -}}
    {{- if eq ($listener.protocol | default "TCP") (last $) -}}
      {{- $_ := set $chosen $name $listener -}}
    {{- end -}}
  {{- end -}}
  {{- toYaml $chosen -}}
{{- end -}}

{{/* Selects the nodes that take clients. */}}
{{- define "godwit.clientSelector" -}}
{{- if and (include "godwit.hasEdges" .) (.Values.edge).takesAllClients }}
{{ include "godwit.edgeSelector" . }}
{{- else }}
{{ include "godwit.allNodesSelector" . }}
{{- end }}
{{- if not (include "godwit.isCluster" .) }}
# Pods that `kubectl scale` adds to a node alone are other brokers, and must get no clients.
statefulset.kubernetes.io/pod-name: {{ include "godwit.podName" (list . 0) | quote }}
{{- end }}
{{- end -}}

{{/* The port at which `godwit pub` and `godwit sub` in a pod reach its node. */}}
{{- define "godwit.localPort" -}}
  {{- and .Values.listeners.mqtt.enabled .Values.listeners.mqtt.proxyProtocol | ternary 1884 1883 -}}
{{- end -}}

{{/* The type and ports of a Service for clients. It takes a dict with `root`, and maybe `protocol`, `nodePorts` and `externalIPs`. */}}
{{- define "godwit.clientServiceFields" -}}
{{- $service := .root.Values.service -}}
{{- $isExternal := ne $service.type "ClusterIP" -}}
type: {{ quote $service.type }}
{{- with .externalIPs }}
externalIPs: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if or $isExternal .externalIPs }}
externalTrafficPolicy: {{ quote $service.externalTrafficPolicy }}
{{- end }}
{{- if eq $service.type "LoadBalancer" }}
{{- with $service.loadBalancerClass }}
loadBalancerClass: {{ quote . }}
{{- end }}
{{- with $service.loadBalancerSourceRanges }}
loadBalancerSourceRanges: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
ports:
  {{- range $name, $listener := include "godwit.listenersOn" (list .root (.protocol | default "TCP")) | fromYaml }}
  - name: {{ $listener.portName }}
    port: {{ $listener.port }}
    targetPort: {{ $listener.portName }}
    {{- with $listener.protocol }}
    protocol: {{ . }}
    {{- end }}
    appProtocol: {{ $listener.appProtocol }}
    {{- if and $isExternal (hasKey ($.nodePorts | default dict) $name) }}
    nodePort: {{ get $.nodePorts $name }}
    {{- end }}
  {{- end }}
{{- end -}}
