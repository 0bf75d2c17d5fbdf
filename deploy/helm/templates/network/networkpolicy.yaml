{{- if .Values.networkPolicy.enabled }}
{{- $testPod := dict "podSelector" (dict "matchLabels"
    (include "godwit.labels" (dict "root" . "component" "test") | fromYaml)) }}
{{- $jobPods := list }}
{{- range list "guard" (include "godwit.hasBackups" . | empty | ternary "" "backup") | compact }}
  {{- $jobPods = append $jobPods (dict "podSelector" (dict "matchLabels"
      (include "godwit.labels" (dict "root" $ "component" .) | fromYaml))) }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "godwit.metadata" (dict "root" .) }}
spec:
  podSelector:
    matchLabels: {{- include "godwit.allNodesSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 7000
      from:
        - podSelector:
            matchLabels: {{- include "godwit.allNodesSelector" . | nindent 14 }}
    - ports:
        {{- range include "godwit.listeners" . | fromYaml }}
        - port: {{ .containerPort }}
          {{- with .protocol }}
          protocol: {{ . }}
          {{- end }}
        {{- end }}
      {{- with .Values.networkPolicy.clientsFrom }}
      from: {{- append . $testPod | toYaml | nindent 8 }}
      {{- end }}
    - ports:
        - port: 9883
      {{- with .Values.networkPolicy.adminFrom }}
      from: {{- concat . (list $testPod) $jobPods | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
