{{- /* Refuses values that fit the schema, but cannot work. */}}
{{- $config := .Values.config | default dict }}

{{- if not (has (int .Values.replicaCount) (append (untilStep 3 33 1) 1)) }}
  {{- fail (cat "replicaCount must be 3 to 32, or 1 for a node alone."
      "Two nodes cannot found a cluster, and a cluster has at most 32.") }}
{{- end }}

{{- if and (eq (toString .Values.cluster.founding) "never") (include "godwit.isBeforeLevelFour" .) }}
  {{- fail "cluster.founding=never needs an image of version 0.4.0 or later." }}
{{- end }}

{{- $stopSeconds := add .Values.preStopSeconds (dig "drain_seconds" 10 $config) }}
{{- if le (int64 .Values.terminationGracePeriodSeconds) $stopSeconds }}
  {{- fail (cat "terminationGracePeriodSeconds must be above" $stopSeconds
      "(preStopSeconds plus config.drain_seconds), or a node is killed while it drains.") }}
{{- end }}

{{- $sections := list "tcp" }}
{{- $ports := list }}
{{- range $name, $listener := include "godwit.listeners" . | fromYaml }}
  {{- if and $listener.tls (not $listener.pskSecretName) (not (include "godwit.tlsSecretName" (list $ "clients"))) }}
    {{- $keys := hasKey $listener "pskSecretName" | ternary ", or its pskSecretName" "" }}
    {{- fail (printf "listeners.%s needs tls.clients.secretName or tls.clients.certManager%s." $name $keys) }}
  {{- end }}
  {{- $port := pick $listener "port" "protocol" }}
  {{- if has $port $ports }}
    {{- fail (printf "listeners.%s.port is that of another listener." $name) }}
  {{- end }}
  {{- $sections = append $sections $listener.section }}
  {{- $ports = append $ports $port }}
{{- else }}
  {{- fail "No client could connect: enable one of listeners." }}
{{- end }}

{{- range $section, $_ := $config.listener }}
  {{- if not (has $section $sections) }}
    {{- fail (printf "config.listener.%s is for a listener that is not enabled in listeners." $section) }}
  {{- end }}
{{- end }}

{{- range include "godwit.environment" . | fromYamlArray }}
  {{- $path := trimPrefix "GODWIT_" .name | lower | splitList "__" }}
  {{- $table := $config }}
  {{- range initial $path }}
    {{- $table = get $table . | default dict }}
  {{- end }}
  {{- if hasKey $table (last $path) }}
    {{- fail (printf "config.%s would have no effect, because the chart sets that option." (join "." $path)) }}
  {{- end }}
{{- end }}

{{- range $purpose, $tls := omit .Values.tls "cluster" }}
  {{- if and $tls.certManager.enabled (not ($tls.certManager.issuerRef).name) }}
    {{- fail (printf "tls.%s.certManager needs issuerRef.name." $purpose) }}
  {{- end }}
{{- end }}

{{- if and .Values.ingress.websocket.host (not .Values.listeners.ws.enabled) }}
  {{- fail "ingress.websocket needs listeners.ws.enabled." }}
{{- end }}

{{- if and (include "godwit.tlsSecretName" (list . "admin")) (not .Values.ingress.admin.host) }}
  {{- fail "tls.admin needs ingress.admin.host, because it is for the Ingress. For TLS at the pods, set config.http.certificate_file and key_file." }}
{{- end }}

{{- if and .Values.metrics.serviceMonitor.enabled .Values.metrics.podMonitor.enabled }}
  {{- fail "Enable metrics.serviceMonitor or metrics.podMonitor: with both, everything counts twice." }}
{{- end }}

{{- if or (.Values.commonLabels).app (.Values.podLabels).app }}
  {{- fail "commonLabels and podLabels must not have the label app, which selects the nodes." }}
{{- end }}
