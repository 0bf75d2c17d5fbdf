# Clients connect here, to any node that is ready.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "annotations" .Values.service.annotations) }}
spec:
  selector:
    {{- if and (include "godwit.hasEdges" .) (.Values.edge).takesAllClients }}
    {{- include "godwit.edgeSelector" . | nindent 4 }}
    {{- else }}
    {{- include "godwit.allNodesSelector" . | nindent 4 }}
    {{- end }}
    {{- if not (include "godwit.isCluster" .) }}
    # Pods that `kubectl scale` adds to a node alone are other brokers, and must get no clients.
    statefulset.kubernetes.io/pod-name: {{ include "godwit.podName" (list . 0) | quote }}
    {{- end }}
  {{- if and .Values.service.loadBalancerIP (eq .Values.service.type "LoadBalancer") }}
  loadBalancerIP: {{ quote .Values.service.loadBalancerIP }}
  {{- end }}
  {{- include "godwit.clientServiceFields" (dict "root" . "nodePorts" .Values.service.nodePorts "externalIPs" .Values.service.externalIPs) | nindent 2 }}
