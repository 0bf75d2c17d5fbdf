# Any two nodes may fail, or one during a rollout. This needs five machines in three or more zones.
replicaCount: 5
cluster:
  copies: 5
  zoneLabel: topology.kubernetes.io/zone
podAntiAffinity: hard
# Three zones get 2 + 2 + 1 pods, and never 3 + 1 + 1.
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}
