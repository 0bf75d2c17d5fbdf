# These values switch on as much of the chart as fits together. Texts are chosen so that YAML would
# read them as something else if a template did not quote them.
replicaCount: 5
ordinals: {start: 1000000}
image: {registry: "registry.example:5000", tag: "1.10", pullSecrets: ["no"]}
auth: {existingSecret: "123", filesSecret: "8", rules: "# A comment: with a colon\n"}
admin: {existingSecret: "true", jobTokenSecret: "12"}
cluster: {existingSecret: "null", copies: 5, threeCopies: true, zoneLabel: topology.kubernetes.io/zone}
connectors: {existingSecret: "7"}
edge:
  enabled: true
  nodeSelector: {public: "true"}
  autoscaling: {enabled: true, connectionsPerPod: 1000000}
config:
  listener:
    tls: {client_certificates: optional}
listeners:
  mqtt: {proxyProtocol: true}
  mqtts: {enabled: true}
  ws: {enabled: true}
  wss: {enabled: true, port: 443}
  http: {enabled: true}
  https: {enabled: true}
  coap: {enabled: true}
  coaps: {enabled: true, pskSecretName: "1"}
  amqp: {enabled: true, proxyProtocol: true}
  amqps: {enabled: true}
tls:
  clients:
    caSecretName: "off"
    certManager: {enabled: true, issuerRef: {name: "yes"}}
  cluster:
    certManager: {enabled: true}
  admin:
    secretName: "1"
    certManager: {enabled: true, issuerRef: {name: "yes"}}
service:
  type: LoadBalancer
  annotations: {a: "1"}
  loadBalancerClass: "on"
  loadBalancerSourceRanges: [192.0.2.0/24]
  loadBalancerIP: 192.0.2.1
  externalIPs: [192.0.2.2]
  nodePorts: {mqtt: 31883}
  perPod: {enabled: true}
ingress:
  websocket: {host: "*.example.com", className: "1"}
  admin: {host: admin.example.com}
networkPolicy:
  clientsFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]
  adminFrom: [{podSelector: {}}]
persistence: {storageClass: "1"}
backup:
  schedule: "*/5 * * * *"
  timeZone: Etc/UTC
  suspend: true
  repository: s3:https://s3.example.com/a
  secretName: "2"
  caSecretName: "3"
  name: "007"
  scratch: {emptyDir: {sizeLimit: 1Gi}}
  image: {tag: "1.10"}
  tokenSecret: "4"
  node: {url: "https://admin.example.com", caSecretName: "5"}
  serviceAccountName: "6"
  extraEnv: [{name: AWS_DEFAULT_REGION, value: "no"}]
restore: {snapshot: "1234e567", from: "1"}
podAntiAffinity: none
nodeSelector: {fast: "true"}
tolerations: [{operator: Exists}]
priorityClassName: "1"
serviceAccount: {name: "1", annotations: {a: "1"}}
metrics:
  podMonitor: {enabled: true}
  prometheusRule: {enabled: true}
  dashboard: {enabled: true}
hooks: {podAnnotations: {sidecar: "false"}}
commonLabels: {team: "007"}
updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 2}}
statefulSetAnnotations: {reload: "true"}
podLabels: {billed: "yes"}
podAnnotations: {note: "a: b"}
extraEnv: [{name: GODWIT_CLUSTER__CLIENT_ADDRESS, value: "$(POD_NAME):1883"}]
extraVolumes: [{name: backups, emptyDir: {}}]
extraVolumeMounts: [{name: backups, mountPath: /backups}]
extraInitContainers: [{name: before, image: godwit}]
extraContainers: [{name: beside, image: godwit}]
