# Clients connect here, to any node that is ready.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "annotations" .Values.service.annotations) }}
spec:
  selector: {{- include "godwit.selector" . | nindent 4 }}
  {{- include "godwit.clientServiceFields" (dict "root" . "nodePorts" .Values.service.nodePorts) | nindent 2 }}
