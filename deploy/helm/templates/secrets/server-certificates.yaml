{{- $services := list (include "godwit.fullname" .) }}
{{- if (.Values.listeners.coaps).enabled }}
  {{- $services = append $services (include "godwit.name" (list . "coap")) }}
{{- end }}
{{- $serviceNames := list }}
{{- range $service := $services }}
  {{- $qualified := printf "%s.%s.svc" $service $.Release.Namespace }}
  {{- $serviceNames = concat $serviceNames (list $service $qualified (printf "%s.%s" $qualified $.Values.clusterDomain)) }}
{{- end }}
{{- range $purpose, $ingress := dict "clients" .Values.ingress.websocket "admin" .Values.ingress.admin }}
{{- $request := (get $.Values.tls $purpose).certManager }}
{{- if $request.enabled }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "godwit.metadata" (dict "root" $ "name" (include "godwit.name" (list $ $purpose))) }}
spec:
  dnsNames: {{- coalesce $request.dnsNames (list $ingress.host | compact) $serviceNames | toYaml | nindent 4 }}
  usages: [digital signature, server auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  secretName: {{ include "godwit.tlsSecretName" (list $ $purpose) | quote }}
  issuerRef: {{- toYaml $request.issuerRef | nindent 4 }}
{{- end }}
{{- end }}
