{{- $routes := dict
    "websocket" (dict "service" (include "godwit.fullname" .) "port" "ws" "tls" "clients"
        "path" (dig "listener" "ws" "path" "/mqtt" (.Values.config | default dict)))
    "admin" (dict "service" (include "godwit.name" (list . "admin")) "port" "http" "tls" "admin"
        "path" "/") }}
{{- range $name, $route := $routes }}
{{- $ingress := get $.Values.ingress $name }}
{{- if $ingress.host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "godwit.metadata" (dict "root" $
    "name" (include "godwit.name" (list $ $name))
    "annotations" $ingress.annotations) }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with include "godwit.tlsSecretName" (list $ $route.tls) }}
  tls:
    - {hosts: [{{ quote $ingress.host }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: {{ quote $route.path }}
            pathType: Prefix
            backend:
              service:
                name: {{ quote $route.service }}
                port: {name: {{ $route.port }}}
{{- end }}
{{- end }}
