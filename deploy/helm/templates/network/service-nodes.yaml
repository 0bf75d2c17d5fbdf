# The nodes find each other here. A pod needs its name before it can become ready.
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "nodes"))) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "godwit.selector" . | nindent 4 }}
  ports:
    - {name: cluster, port: 7000, appProtocol: tcp}
