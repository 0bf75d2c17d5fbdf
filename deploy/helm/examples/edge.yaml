# Edge nodes hold all connections, and an autoscaler sets their number. It needs the Prometheus
# operator, and an adapter that offers godwit_connections (see "Edge nodes" in the README).
edge:
  enabled: true
  takesAllClients: true
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  autoscaling: {enabled: true, minReplicas: 3, maxReplicas: 20, connectionsPerPod: 50000}
metrics:
  serviceMonitor: {enabled: true}
