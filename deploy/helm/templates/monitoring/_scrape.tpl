{{/* Takes the values of a monitor. The instance is the pod's name, which outlasts its address. */}}
{{- define "godwit.scrapeEndpoints" -}}
- port: http
  interval: {{ quote .interval }}
  relabelings:
    - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
{{- end -}}
