# The page, the API and the metrics have a Service of their own, which no load balancer publishes.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "admin")) "component" "admin") }}
spec:
  # A list goes on faster at the node that began it, and with version 0.2.0 only there.
  sessionAffinity: ClientIP
  selector: {{- include "godwit.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 9883, appProtocol: http}
