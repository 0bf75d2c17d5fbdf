# Three nodes of Godwit as a StatefulSet: docs/clustering.md says how to make the secrets it needs.
#
#   kubectl create secret generic godwit-cluster --from-literal=id=$(openssl rand -hex 16)
#   kubectl create secret generic godwit-certificates --from-file=ca.pem --from-file=node.pem --from-file=node.key
#   kubectl create secret generic godwit-users --from-file=passwords
#   kubectl apply -f deploy/kubernetes.yaml
---
# How nodes find each other. A pod has its name before it is ready: it becomes ready with the others.
apiVersion: v1
kind: Service
metadata:
  name: godwit-nodes
  labels: {app: godwit}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: godwit}
  ports:
    - {name: cluster, port: 7000}
---
# Where clients connect: to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: godwit
  labels: {app: godwit}
spec:
  selector: {app: godwit}
  ports:
    - {name: mqtt, port: 1883}
---
# Whoever drains machines takes one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: godwit
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: godwit}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: godwit
  labels: {app: godwit}
spec:
  replicas: 3  # Or 4 or 5, with nothing else changed: see docs/operations/scaling.md.
  serviceName: godwit-nodes
  # They wait for each other at the first start, so they must not start one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: godwit}
  template:
    metadata:
      labels: {app: godwit}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9883"
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # With three machines or more, make it required: two nodes on one machine are gone with it.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: godwit}
      containers:
        - name: godwit
          image: godwit:latest
          imagePullPolicy: IfNotPresent  # One that was loaded into the nodes is in no registry.
          args: [serve]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: GODWIT_CLUSTER__SELF
              value: $(POD_NAME).godwit-nodes:7000
            - name: GODWIT_CLUSTER__MEMBERS
              value: godwit-0.godwit-nodes:7000 godwit-1.godwit-nodes:7000 godwit-2.godwit-nodes:7000
            - name: GODWIT_CLUSTER__ID
              valueFrom: {secretKeyRef: {name: godwit-cluster, key: id}}
            - {name: GODWIT_CLUSTER__BIND, value: "*:7000"}
            - {name: GODWIT_CLUSTER__CA_FILE, value: /certificates/ca.pem}
            - {name: GODWIT_CLUSTER__CERTIFICATE_FILE, value: /certificates/node.pem}
            - {name: GODWIT_CLUSTER__KEY_FILE, value: /certificates/node.key}
            - {name: GODWIT_LISTENER__TCP__BIND, value: "*:1883"}
            - {name: GODWIT_HTTP__BIND, value: "*:9883"}
            - {name: GODWIT_ACCESS__PASSWORD_FILE, value: /users/passwords}
            - {name: GODWIT_STORAGE__DIRECTORY, value: /data/node}
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: cluster, containerPort: 7000}
            - {name: http, containerPort: 9883}
          # A node that reads a large store, or waits for the others, is alive: no quorum is asked for.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            failureThreshold: 6
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            failureThreshold: 2
          lifecycle:
            # Nobody new is sent here by the time SIGTERM comes; the node then gives its votes away, and stays a member.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: certificates, mountPath: /certificates, readOnly: true}
            - {name: users, mountPath: /users, readOnly: true}
      volumes:
        - name: certificates
          secret: {secretName: godwit-certificates, defaultMode: 0440}
        - name: users
          secret: {secretName: godwit-users, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
