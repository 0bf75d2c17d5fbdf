# Three nodes of Godwit without Helm. docs/operations/kubernetes.md says how to make these files:
#
#   kubectl create secret generic godwit-cluster --from-literal=id=$(openssl rand -hex 16)
#   kubectl create secret generic godwit-certificates --from-file=ca.pem --from-file=node.pem --from-file=node.key
#   kubectl create secret generic godwit-users --from-file=passwords
#   kubectl apply -f deploy/kubernetes.yaml
#
# tools/chart.py renders this file from deploy/helm with examples/own-secrets.yaml.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "godwit"
  labels:
    app: godwit
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: "godwit"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "godwit"
  labels:
    app: godwit
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
data:
  godwit.toml: ""
---
# The page, the API and the metrics have a Service of their own, which no load balancer publishes.
apiVersion: v1
kind: Service
metadata:
  name: "godwit-admin"
  labels:
    app: godwit
    app.kubernetes.io/component: admin
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
spec:
  # A list goes on faster at the node that began it, and with version 0.2.0 only there.
  sessionAffinity: ClientIP
  selector:
    app: "godwit"
  ports:
    - {name: http, port: 9883, appProtocol: http}
---
# Clients connect here, to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: "godwit"
  labels:
    app: godwit
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
spec:
  selector:
    app: "godwit"
  type: "ClusterIP"
  ports:
    - name: mqtt
      port: 1883
      targetPort: mqtt
      appProtocol: mqtt
---
# The nodes find each other here. A pod needs its name before it can become ready.
apiVersion: v1
kind: Service
metadata:
  name: "godwit-nodes"
  labels:
    app: godwit
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: "godwit"
  ports:
    - {name: cluster, port: 7000, appProtocol: tcp}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "godwit"
  labels:
    app: godwit
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: godwit
    app.kubernetes.io/name: godwit
    app.kubernetes.io/part-of: godwit
  annotations:
    checksum/pod: 44198b0c04acd0655197f8fd0a6b6f7e9c092c5d1736b5c2fe8472dea1c27618
spec:
  replicas: 3
  serviceName: "godwit-nodes"
  # A node is ready only with a majority, so the pods must not start one by one.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app: "godwit"
  template:
    metadata:
      labels:
        app: godwit
        app.kubernetes.io/component: broker
        app.kubernetes.io/instance: godwit
        app.kubernetes.io/name: godwit
        app.kubernetes.io/part-of: godwit
      annotations:
        checksum/config: 3a7258ea65e4ab4c51b82e7cb85a1a1d819b8041ba2ac84ee6ad8c43fe5af6dc
        prometheus.io/port: "9883"
        prometheus.io/scrape: "true"
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: godwit
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app: godwit
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      serviceAccountName: "default"
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      containers:
        - name: godwit
          image: "godwit:latest"
          imagePullPolicy: "IfNotPresent"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          args: [serve]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: GODWIT_CONFIG, value: /config/godwit.toml}
            - {name: GODWIT_STORAGE__DIRECTORY, value: /data/node}
            - {name: GODWIT_HTTP__BIND, value: "*:9883"}
            - {name: GODWIT_AUTO_MILLICORES_MAX, value: "500"}
            - {name: GODWIT_DEFAULT_THREADS, value: "auto"}
            - {name: GODWIT_LISTENER__TCP__BIND, value: "*:1883"}
            - {name: GODWIT_ACCESS__PASSWORD_FILE, value: /users/passwords}
            - name: GODWIT_CLUSTER__SELF
              value: "$(POD_NAME).godwit-nodes:7000"
            - name: GODWIT_CLUSTER__MEMBERS
              value: "godwit-0.godwit-nodes:7000 godwit-1.godwit-nodes:7000 godwit-2.godwit-nodes:7000"
            - name: GODWIT_CLUSTER__ID
              valueFrom: {secretKeyRef: {name: "godwit-cluster", key: id}}
            - name: GODWIT_CLUSTER__MAY_FOUND
              valueFrom:
                configMapKeyRef: {name: "godwit-founded", key: "godwit_latest", optional: true}
            - {name: GODWIT_CLUSTER__BIND, value: "*:7000"}
            - {name: GODWIT_CLUSTER__CA_FILE, value: /certificates/ca.pem}
            - {name: GODWIT_CLUSTER__CERTIFICATE_FILE, value: /certificates/node.pem}
            - {name: GODWIT_CLUSTER__KEY_FILE, value: /certificates/node.key}
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: cluster, containerPort: 7000}
            - {name: http, containerPort: 9883}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            failureThreshold: 2
            periodSeconds: 2
            timeoutSeconds: 2
          startupProbe:
            httpGet: {path: /livez, port: http}
            failureThreshold: 300
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # The Services forget the pod meanwhile. On SIGTERM the node drains, and stays a member.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: certificates, mountPath: /certificates, readOnly: true}
            - {name: users, mountPath: /users, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: "godwit"}
        - name: certificates
          secret:
            secretName: "godwit-certificates"
            defaultMode: 0440
            items:
              - {key: ca.pem, path: ca.pem}
              - {key: node.pem, path: node.pem}
              - {key: node.key, path: node.key}
        - name: users
          secret:
            secretName: "godwit-users"
            defaultMode: 0440
            items:
              - {key: passwords, path: passwords}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: {storage: "20Gi"}
