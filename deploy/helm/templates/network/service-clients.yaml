{{- if include "godwit.listenersOn" (list . "TCP") | fromYaml }}
# Clients connect here, to any node that is ready.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "annotations" .Values.service.annotations) }}
spec:
  selector: {{- include "godwit.clientSelector" . | trim | nindent 4 }}
  {{- if and .Values.service.loadBalancerIP (eq .Values.service.type "LoadBalancer") }}
  loadBalancerIP: {{ quote .Values.service.loadBalancerIP }}
  {{- end }}
  {{- include "godwit.clientServiceFields" (dict "root" . "nodePorts" .Values.service.nodePorts "externalIPs" .Values.service.externalIPs) | nindent 2 }}
{{- end }}
