# Devices connect with TLS through a load balancer. This needs three machines, cert-manager, the
# Prometheus operator, and a bucket with its Secret (docs/operations/scheduled-backups.md).
listeners:
  mqtt: {enabled: false}
  mqtts: {enabled: true}
service:
  type: LoadBalancer
  externalTrafficPolicy: Local
tls:
  clients:
    certManager:
      enabled: true
      issuerRef: {kind: ClusterIssuer, name: public}
      dnsNames: [mqtt.example.com]
  cluster:
    certManager: {enabled: true}

podAntiAffinity: hard
resources:
  requests: {cpu: 2, memory: 4Gi}
  limits: {memory: 4Gi}
persistence:
  size: 100Gi
backup:
  schedule: "17 * * * *"
  repository: s3:https://s3.example.com/backups/godwit
  secretName: godwit-repository

networkPolicy:
  adminFrom:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
metrics:
  serviceMonitor:
    enabled: true
    labels: {release: prometheus}
  prometheusRule:
    enabled: true
    labels: {release: prometheus}
  dashboard: {enabled: true}
config:
  log: {format: json}
