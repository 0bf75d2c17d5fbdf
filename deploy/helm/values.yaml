# tools/chart.py makes values.schema.json and the table in README.md from this file. A value has the
# type of its default, and a line with `@schema` says what else holds for it.

# The number of storage nodes: 3 to 32 for a cluster, or 1 for a node alone. Read
# [this](#changing-the-number-of-nodes) before you change it.
# @schema {minimum: 0}
replicaCount: 3

ordinals:
  # The number of the first pod. It cannot change later.
  # @schema {minimum: 0, maximum: 1000000}
  start: 0

# The name of the StatefulSet, with which all other names begin. It cannot change later.
# @schema {pattern: "^([a-z]([-a-z0-9]*[a-z0-9])?)?$", maxLength: 52}
fullnameOverride: ""

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

image:
  # The registry, unless the repository names it.
  registry: ""
  # The image that `deploy/Dockerfile` builds.
  # @schema {minLength: 1}
  repository: godwit
  # The tag. Empty: the version of the chart.
  tag: ""
  # A digest, which pins the image whatever the tag says.
  # @schema {pattern: "^(sha256:[0-9a-f]{64})?$"}
  digest: ""
  # When the image is pulled.
  # @schema {enum: [Always, IfNotPresent, Never]}
  pullPolicy: IfNotPresent
  # The names of Secrets for the registry.
  # @schema strings
  pullSecrets: []

# Options of the broker, such as `{limits: {queue_messages_max: 50000}}`. A change restarts the pods.
# They go into a ConfigMap, so pass secret ones by `extraEnv`.
# @schema options
config: {}

connectors:
  # A Secret with the passwords, tokens and certificates of `config.connector`. Each of its keys is a
  # file in `/connectors` of the storage nodes.
  existingSecret: ""

auth:
  # The user for whom the chart generates a password.
  # @schema {pattern: "^[A-Za-z0-9][A-Za-z0-9._@-]*$"}
  firstUser: admin
  # A Secret whose key `passwords` is a file of `godwit passwd`. The chart then generates no
  # password and no token.
  existingSecret: ""
  # The text of the rules file. Empty: every user may use every topic.
  rules: ""
  # A Secret with the keys, passwords and certificates of `config.authenticator`. Each of its keys
  # is a file in `/authenticators` of all nodes.
  filesSecret: ""

admin:
  # A Secret whose key `tokens` is a file of `godwit token`. It replaces the generated token.
  existingSecret: ""
  # A Secret whose key `token` is one of those tokens, with the role `admin`. The Jobs then use it
  # to remove nodes, and for `cluster.copies` and `cluster.threeCopies`.
  jobTokenSecret: ""

cluster:
  # A Secret whose key `id` has 32 hexadecimal digits. Empty: the chart generates one.
  existingSecret: ""
  # Confirms that the nodes beyond `replicaCount` are removed, so that it may fall to 1, or without
  # `rolloutGuard`.
  othersRemoved: false
  # The copies of each shard that vote. With [five](#five-copies), any two nodes may fail, or one
  # during a rollout. Five need as many nodes, raise the feature level, and win over `threeCopies`.
  # @schema {enum: [3, 5]}
  copies: 3
  # When pods with empty volumes may [found a cluster](#no-second-cluster). `once`: until all pods of
  # this installation have been ready.
  # @schema {enum: [once, always, never]}
  founding: once
  # Keeps three copies of each shard also on five nodes or fewer. It raises the feature level, and
  # cannot be undone. `config.cluster.recopy_after_seconds` says when a dead node's are made anew.
  threeCopies: false
  # The label of a pod that names [its zone](#zones-and-network-policies), such as
  # `topology.kubernetes.io/zone`. Empty: the nodes know no zones.
  # @schema {pattern: "^[A-Za-z0-9./_-]*$"}
  zoneLabel: ""

edge:
  # Adds a Deployment of [edge nodes](#edge-nodes), which hold connections and have no disk.
  enabled: false
  # Their number, unless the autoscaler sets it. A cluster admits 32, and a rollout needs room.
  # @schema {minimum: 0, maximum: 30}
  replicaCount: 2
  # Lets the Service send clients only to edge nodes. Otherwise it sends them to all nodes.
  takesAllClients: false
  # The resources of an edge node. Empty: those of `resources`.
  # @schema resources
  resources: {}
  # The labels of the machines on which edge nodes may run. Empty: those of `nodeSelector`.
  # @schema texts
  nodeSelector: {}
  # Their tolerations. Empty: those of `tolerations`.
  tolerations: []
  # Variables that only edge nodes get, after those of `extraEnv`.
  extraEnv: []
  autoscaling:
    # Makes a HorizontalPodAutoscaler. It needs `godwit_connections` in the custom metrics API.
    enabled: false
    # The least number of edge nodes.
    # @schema {minimum: 1, maximum: 30}
    minReplicas: 2
    # The largest number.
    # @schema {minimum: 1, maximum: 30}
    maxReplicas: 10
    # The mean number of connections that an edge node should have.
    # @schema {minimum: 1}
    connectionsPerPod: 20000
    # How fast it scales. By default pods go one by one, because their clients have to reconnect.
    behavior:
      scaleDown:
        stabilizationWindowSeconds: 600
        policies: [{type: Pods, value: 1, periodSeconds: 120}]
  podDisruptionBudget:
    # Makes a PodDisruptionBudget for the edge nodes.
    enabled: true
    # How many of them may be evicted at a time.
    # @schema {minimum: 0}
    maxUnavailable: 1

# Refuses a named Secret that is missing or lacks a key. Turn it off if the Secret is made later.
checkSecrets: true

listeners:
  mqtt:
    # Offers plain MQTT. Otherwise only programs in the pod reach that listener.
    enabled: true
    # Its port at the Service.
    # @schema port
    port: 1883
    # Demands a PROXY header, which the load balancer has to send.
    proxyProtocol: false
  mqtts:
    # Offers MQTT over TLS, with `tls.clients`.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 8883
    # Demands a PROXY header.
    proxyProtocol: false
    # A Secret whose key `keys` is a `psk_file`. With it, the listener can do without `tls.clients`.
    pskSecretName: ""
  ws:
    # Offers MQTT over WebSocket.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 8083
    # Demands a PROXY header.
    proxyProtocol: false
  wss:
    # Offers MQTT over WebSocket and TLS, with `tls.clients`.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 8084
    # Demands a PROXY header.
    proxyProtocol: false
  http:
    # Offers messages over HTTP. This is not the port of the administration.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 8080
    # Demands a PROXY header.
    proxyProtocol: false
  https:
    # Offers messages over HTTPS, with `tls.clients`.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 8443
    # Demands a PROXY header.
    proxyProtocol: false
  coap:
    # Offers plain [CoAP](#coap-and-amqp). Tokens and passwords cross the network in the clear.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 5683
  coaps:
    # Offers CoAP over DTLS, with `tls.clients` or `pskSecretName`.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 5684
    # A Secret whose key `keys` is a `psk_file`. With it, the listener can do without `tls.clients`.
    pskSecretName: ""
  amqp:
    # Offers AMQP 1.0.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 5672
    # Demands a PROXY header.
    proxyProtocol: false
  amqps:
    # Offers AMQP 1.0 over TLS, with `tls.clients`.
    enabled: false
    # Its port at the Service.
    # @schema port
    port: 5671
    # Demands a PROXY header.
    proxyProtocol: false

tls:
  clients:
    # A Secret with `tls.crt` and `tls.key` for the listeners with TLS or DTLS, and `ingress.websocket`.
    secretName: ""
    # A Secret whose `ca.crt` signs the certificates of clients, for
    # `config.listener.tls.client_certificates`.
    caSecretName: ""
    certManager:
      # Lets cert-manager issue the certificate.
      enabled: false
      # The issuer, such as `{kind: ClusterIssuer, name: public}`.
      # @schema issuer
      issuerRef: {}
      # The names that clients connect to. Empty: the host of the Ingress, or else those of the
      # Service.
      # @schema strings
      dnsNames: []
  cluster:
    # A Secret with `ca.pem`, `node.pem` and `node.key`, by which the nodes know each other.
    # Empty: the chart generates one, unless cert-manager does.
    secretName: ""
    certManager:
      # Lets cert-manager issue and renew the certificate of the nodes.
      enabled: false
      # An issuer that signs nothing else, and fills `ca.crt`. Empty: the chart makes one.
      # @schema issuer
      issuerRef: {}
  admin:
    # A Secret with `tls.crt` and `tls.key` for `ingress.admin`.
    secretName: ""
    certManager:
      # Lets cert-manager issue the certificate.
      enabled: false
      # The issuer.
      # @schema issuer
      issuerRef: {}
      # The names in the certificate. Empty: the host of the Ingress.
      # @schema strings
      dnsNames: []

service:
  # The type of the Service for clients.
  # @schema {enum: [ClusterIP, NodePort, LoadBalancer]}
  type: ClusterIP
  # Its annotations.
  # @schema texts
  annotations: {}
  # `Local` keeps the addresses of clients from outside.
  # @schema {enum: [Cluster, Local]}
  externalTrafficPolicy: Cluster
  # The class of the load balancer.
  loadBalancerClass: ""
  # The address that the load balancer is asked for. Some providers take an annotation instead.
  loadBalancerIP: ""
  # Addresses of the machines at which the Service is offered too.
  # @schema strings
  externalIPs: []
  # The networks that the load balancer admits. Empty: all.
  # @schema strings
  loadBalancerSourceRanges: []
  # Fixed node ports by listener, such as `{mqtt: 31883}`.
  # @schema {propertyNames: {enum: [mqtt, mqtts, ws, wss, http, https, coap, coaps, amqp, amqps]}, additionalProperties: {type: integer}}
  nodePorts: {}
  coap:
    # The annotations of the Service for CoAP. Empty: those of `service.annotations`.
    # @schema texts
    annotations: {}
    # The address that its load balancer is asked for.
    loadBalancerIP: ""
    # `None` is for providers that make no load balancer with `ClientIP`, [as on AWS](#coap-and-amqp).
    # @schema {enum: [ClientIP, None]}
    sessionAffinity: ClientIP
  perPod:
    # Gives each pod a Service of its name and of the same type, for `cluster.client_address`.
    enabled: false
    # Their annotations.
    # @schema texts
    annotations: {}

ingress:
  websocket:
    # The host of an Ingress that leads to `listeners.ws`. Empty: there is none.
    host: ""
    # Its class.
    className: ""
    # Its annotations. Make the controller's idle timeout longer than the clients' keep alive.
    # @schema texts
    annotations: {}
  admin:
    # The host of an Ingress that leads to the web page and the API. Empty: there is none.
    host: ""
    # Its class.
    className: ""
    # Its annotations. Restrict who gets through, because `/metrics` and `/cluster` need no token.
    # @schema texts
    annotations: {}

networkPolicy:
  # Makes a NetworkPolicy, by which only the nodes reach port 7000.
  enabled: true
  # The peers that reach the listeners. Empty: all.
  clientsFrom: []
  # The peers that reach the page, the API and the metrics. Empty: all.
  adminFrom: []

persistence:
  # The size of each node's volume. A node stores all durable messages, or with three copies on N
  # nodes about 3/N of them.
  # @schema {pattern: "^[0-9]+([.][0-9]+)?[MGTP]i?$"}
  size: 20Gi
  # The storage class. Empty: the default one.
  storageClass: ""
  # The access modes of the claims.
  # @schema {items: {enum: [ReadWriteOnce, ReadWriteOncePod]}, minItems: 1}
  accessModes: [ReadWriteOnce]
  retention:
    # What becomes of the claims when the release is uninstalled.
    # @schema {enum: [Retain, Delete]}
    whenDeleted: Retain
    # What becomes of the claims of pods that are scaled away. With `Delete`, scaling to 0 deletes
    # all data; it is refused with three copies of each shard.
    # @schema {enum: [Retain, Delete]}
    whenScaled: Retain

backup:
  # When a CronJob makes [a backup](#backups), such as `17 * * * *`. Empty: there is none. Turning it
  # on or off restarts the pods.
  # @schema {pattern: "^(@[a-z]+( [0-9hm]+)?|([^ =]+ +){4}[^ ]+)?$"}
  schedule: ""
  # The time zone of the schedule, such as `Europe/Lisbon`. Empty: that of Kubernetes.
  timeZone: ""
  # Pauses the schedule, and restarts no pod.
  suspend: false
  # The repository of restic, such as `s3:https://s3.example.com/bucket/godwit`. The bucket must exist.
  # @schema {pattern: "^((s3|azure|gs|b2|swift|rest):.+)?$"}
  repository: ""
  # A Secret with the variables of restic: `RESTIC_PASSWORD`, and for S3 `AWS_ACCESS_KEY_ID` and
  # `AWS_SECRET_ACCESS_KEY`.
  secretName: ""
  # A Secret whose `ca.crt` signs the certificate of the repository's server. Empty: a public CA does.
  caSecretName: ""
  # The name of this cluster's snapshots in the repository. Empty: the namespace, a slash, and the
  # name of the StatefulSet.
  # @schema {pattern: "^([A-Za-z0-9][A-Za-z0-9._/-]*)?$"}
  name: ""
  # How many snapshots stay: the `last` ones, and one of so many hours (`hourly`), days, weeks,
  # months and years (`yearly`). If all are 0, none is removed.
  # @schema keep
  keep: {last: 24, daily: 7, weekly: 4, monthly: 6}
  # After this time a Job is ended, and counts as failed. It may wait 35 minutes for a stale lock.
  # @schema {minimum: 60}
  deadlineSeconds: 7200
  # The source of the volume that holds a backup until it is uploaded, such as `{ephemeral: ...}`.
  # Empty: an `emptyDir`.
  # @schema {maxProperties: 1}
  scratch: {}
  # The resources of the Jobs that run restic.
  # @schema resources
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  image:
    # An image with `cp` and `/usr/bin/restic`, which is copied from it. It includes the registry.
    repository: restic/restic
    # Its tag. restic must have version 0.14 or later.
    tag: 0.18.1
    # A digest, which pins the image whatever the tag says.
    # @schema {pattern: "^(sha256:[0-9a-f]{64})?$"}
    digest: ""
  # A Secret whose `token` has the role `backup`, and whose `tokens` has its line. Empty: the chart
  # generates one.
  tokenSecret: ""
  node:
    # Where the Job asks for the backup. Empty: at `godwit-admin.NAMESPACE.svc`, with TLS if
    # `config.http.certificate_file` is set.
    # @schema {pattern: "^(https?://.+)?$"}
    url: ""
    # A Secret whose `ca.crt` signs the certificate there. Empty: a public CA does.
    caSecretName: ""
  # The account of the CronJob's pods, if that gives them the right to the bucket. Empty: that of
  # the nodes.
  serviceAccountName: ""
  # Further variables of restic, such as `AWS_DEFAULT_REGION` or `HTTPS_PROXY`.
  extraEnv: []

restore:
  # The snapshot of `backup.repository` with which a new installation [begins](#backups): `latest`, or
  # an id. Empty: it begins empty.
  # @schema {pattern: "^(latest|[0-9a-f]{8,64})?$"}
  snapshot: ""
  # The name whose newest snapshot `latest` is. Empty: this release's `backup.name`.
  # @schema {pattern: "^([A-Za-z0-9][A-Za-z0-9._/-]*)?$"}
  from: ""

# The resources of a node. Its memory budgets follow the limit. A CPU limit would delay heartbeats.
# @schema resources
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# Lets the threads that `config` does not set follow the CPU limit, or else the CPU request. Turn it
# off for an image of version 0.1 whose tag does not begin with that version.
# It has no effect with an `image.digest` but no `image.tag`.
autoThreads: true

probes:
  # The times of the startup probe, which has to outlast the reading of a large store.
  # @schema probe
  startup: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
  # The times of the liveness probe. It asks for no quorum, so a partition restarts no pod.
  # @schema probe
  liveness: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  # The times of the readiness probe, for which Services and rollouts wait.
  # @schema probe
  readiness: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}

# How long a pod serves on before SIGTERM, so that no new client is sent to it by then.
# @schema {minimum: 0}
preStopSeconds: 5

# How long a pod may take to stop. It must exceed `preStopSeconds` plus `config.drain_seconds`.
terminationGracePeriodSeconds: 60

# How changed pods are replaced: `{type: OnDelete}`, or `{rollingUpdate: {partition: 2}}` for all but
# the first two. Empty: all, one at a time. To change to `OnDelete`, Helm 4 needs `--server-side=false`.
# @schema strategy
updateStrategy: {}

rolloutGuard:
  # Refuses an upgrade or rollback that would stop a pod [while another is down](#while-a-pod-is-down).
  # With three copies of each shard, it removes nodes before their pods go.
  enabled: true
  # How long it first waits for the pods. Keep that below Helm's `--timeout`.
  # @schema {minimum: 0, maximum: 86400}
  waitSeconds: 90
  # Deletes the claim of each node that it has removed. No node can start with such a volume.
  deleteClaims: true

podDisruptionBudget:
  # Makes a PodDisruptionBudget.
  enabled: true
  # How many pods may be evicted at a time. Two could be the majority of a shard, also among 32.
  # With five copies, two would leave no room for a failure.
  # @schema {enum: [0, 1]}
  maxUnavailable: 1

# Whether two nodes avoid one machine (`soft`), or never share one (`hard`).
# @schema {enum: [soft, hard, none]}
podAntiAffinity: soft

# The affinity of the pods. A `podAntiAffinity` in it replaces the one above.
affinity: {}

# How the pods are spread. The chart fills in a missing `labelSelector`.
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}

# The labels of the machines on which the pods may run.
# @schema texts
nodeSelector: {}

# The tolerations of the pods.
tolerations: []

# The priority class of the pods.
priorityClassName: ""

serviceAccount:
  # Makes a ServiceAccount without rights for the nodes.
  create: true
  # Its name. Empty: that of the StatefulSet, or `default` if none is made.
  name: ""
  # Its annotations.
  # @schema texts
  annotations: {}
  # Mounts its token. The broker does not use the Kubernetes API.
  automount: false

# The security context of the pods. The defaults pass the Pod Security level `restricted`.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# The security context of the containers.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

metrics:
  serviceMonitor:
    # Makes a ServiceMonitor. Without any monitor, the pods have `prometheus.io` annotations.
    enabled: false
    # The labels by which Prometheus selects it.
    # @schema texts
    labels: {}
    # The time between scrapes, a minute at most.
    interval: 15s
  podMonitor:
    # Makes a PodMonitor instead.
    enabled: false
    # The labels by which Prometheus selects it.
    # @schema texts
    labels: {}
    # The time between scrapes, a minute at most.
    interval: 15s
  prometheusRule:
    # Makes a PrometheusRule. Its alerts cover every Godwit of a Prometheus, so one release needs it.
    enabled: false
    # The labels by which Prometheus selects it.
    # @schema texts
    labels: {}
  dashboard:
    # Makes a ConfigMap with the dashboards, which also cover every Godwit.
    enabled: false
    # The labels by which Grafana's sidecar finds it.
    # @schema texts
    labels: {grafana_dashboard: "1"}
    # Its annotations, such as the one that names a folder.
    # @schema texts
    annotations: {}

hooks:
  # Annotations for the pods of the Jobs and of `helm test`, such as one that keeps a sidecar out.
  # @schema texts
  podAnnotations: {}
  # The resources of these pods.
  # @schema resources
  resources:
    requests: {cpu: 10m, memory: 64Mi}
    limits: {memory: 64Mi}

# Further labels of all objects.
# @schema texts
commonLabels: {}

# Annotations of the StatefulSet. A change restarts no pod.
# @schema texts
statefulSetAnnotations: {}

# Further labels of the nodes' pods.
# @schema texts
podLabels: {}

# Further annotations of the nodes' pods.
# @schema texts
podAnnotations: {}

# Further variables of the broker. They may refer to `$(POD_NAME)`.
extraEnv: []

# Further volumes of the nodes' pods.
extraVolumes: []

# Further mounts of the broker's container.
extraVolumeMounts: []

# Containers that run before the broker.
extraInitContainers: []

# Containers that run beside the broker.
extraContainers: []

# Further objects of the release.
extraObjects: []
