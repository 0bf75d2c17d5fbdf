{{- if include "godwit.hasEdges" . }}
# The other nodes find the edge nodes here, also before these are ready.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "edge-nodes")) "component" "edge") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "godwit.edgeSelector" . | nindent 4 }}
  ports:
    - {name: cluster, port: 7000, appProtocol: tcp}
    - {name: http, port: 9883, appProtocol: http}
{{- end }}
