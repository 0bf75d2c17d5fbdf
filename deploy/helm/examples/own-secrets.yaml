# With three Secrets of your own, the chart generates nothing. These are the values of
# deploy/kubernetes.yaml.
auth:
  existingSecret: godwit-users
cluster:
  existingSecret: godwit-cluster
tls:
  cluster:
    secretName: godwit-certificates

image:
  tag: latest
resources:
  limits: {memory: 4Gi}
# Policies add up, so this one would open ports that another one of the namespace keeps closed.
networkPolicy:
  enabled: false
# The default account may have the Secrets for the registry.
serviceAccount:
  create: false
