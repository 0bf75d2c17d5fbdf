# OpenShift's policy restricted-v2 gives each namespace its own user and group ids, and refuses a pod
# that asks for others. Godwit runs as any user.
podSecurityContext:
  runAsUser: null
  runAsGroup: null
  fsGroup: null
