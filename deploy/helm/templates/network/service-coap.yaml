{{- if include "godwit.listenersOn" (list . "UDP") | fromYaml }}
{{- $own := .Values.service.coap | default dict }}
# CoAP has a Service of its own, because many load balancers do not mix UDP with TCP.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" .
    "name" (include "godwit.name" (list . "coap"))
    "annotations" ($own.annotations | default .Values.service.annotations)) }}
spec:
  {{- if eq ($own.sessionAffinity | default "ClientIP") "ClientIP" }}
  # Only one node knows a device's DTLS session and observations. A day is the longest timeout.
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 86400}}
  {{- else }}
  sessionAffinity: None
  {{- end }}
  selector: {{- include "godwit.clientSelector" . | trim | nindent 4 }}
  {{- if and $own.loadBalancerIP (eq .Values.service.type "LoadBalancer") }}
  loadBalancerIP: {{ quote $own.loadBalancerIP }}
  {{- end }}
  {{- include "godwit.clientServiceFields" (dict "root" . "protocol" "UDP" "nodePorts" .Values.service.nodePorts "externalIPs" .Values.service.externalIPs) | nindent 2 }}
{{- end }}
