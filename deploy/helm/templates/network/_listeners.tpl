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
      "http" (dict "section" "http" "containerPort" 8080 "appProtocol" "http" "portName" "http-door")
      "https" (dict "section" "https" "containerPort" 8443 "appProtocol" "https" "portName" "https-door" "tls" true) -}}
  {{- $enabled := dict -}}
  {{- range $name, $listener := .Values.listeners -}}
    {{- if $listener.enabled -}}
      {{- $_ := set $enabled $name (merge (get $kinds $name) $listener (dict "portName" $name)) -}}
    {{- end -}}
  {{- end -}}
  {{- toYaml $enabled -}}
{{- end -}}

{{/* The port at which `godwit pub` and `godwit sub` in a pod reach its node. */}}
{{- define "godwit.localPort" -}}
  {{- and .Values.listeners.mqtt.enabled .Values.listeners.mqtt.proxyProtocol | ternary 1884 1883 -}}
{{- end -}}

{{/* The type and ports of a Service for clients. It takes a dict with `root`, and maybe `nodePorts` and `externalIPs`. */}}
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
  {{- range $name, $listener := include "godwit.listeners" .root | fromYaml }}
  - name: {{ $listener.portName }}
    port: {{ $listener.port }}
    targetPort: {{ $listener.portName }}
    appProtocol: {{ $listener.appProtocol }}
    {{- if and $isExternal (hasKey ($.nodePorts | default dict) $name) }}
    nodePort: {{ get $.nodePorts $name }}
    {{- end }}
  {{- end }}
{{- end -}}
