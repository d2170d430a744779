# The guide is docs/guide/kubernetes.md.

# The number of pods. Change it with `helm upgrade`, so that nodes hand over their data before their pods go.
replicas: 3

# The nodes in each pod: one for every four to six cores. They share its resources and its volume. It can be raised, but not lowered.
nodesPerPod: 1

# Whether empty nodes may found a cluster: true, false or auto. Auto allows it for an install if no earlier one has got its volumes,
# and until the first upgrade that finds a ready pod.
# `helm template` cannot see earlier installs, so there auto means false.
newCluster: auto

# Nodes of the cluster's other data centres, as HOST:7000. With them, this release joins that cluster and never founds one.
# See docs/guide/kubernetes/regions.md#a-second-data-centre.
join: []

# These three cannot change after the first install. The cluster's name defaults to NAME.NAMESPACE.
clusterName: ""
datacenter: dc1
clusterDomain: cluster.local

image:
  repository: localhost/coterie
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Further keys of docs/configuration.md, such as { Timeouts: { Write: 5s } }. A change is checked, and then restarts the pods one by one.
config: {}

auth:
  # The first role, a superuser. The upgrade hook and `helm test` log in with it.
  username: root
  # A secret with the key `password`. Without one, a password is generated.
  existingSecret: ""

tls:
  # A secret with the keys `tls.crt`, `tls.key` and `ca.crt`. Without one, an authority and a certificate are generated.
  existingSecret: ""
  # A secret with the keys `tls.crt` and `tls.key` of an authority. It signs the generated certificate instead of a new authority.
  # For an intermediate authority, `tls.crt` has its chain, and `ca.crt` the root.
  authoritySecret: ""
  # How long a generated certificate is valid. An upgrade in the second half of that time renews it.
  days: 730
  # Change this number to renew it now.
  generation: 1
  # Further host names for it.
  extraNames: []

dynamodb:
  enabled: false
  # A secret with the key `key-file`, from `coterie access-key key-file`. Without one, a key file is generated.
  existingSecret: ""

backup:
  # s3://BUCKET/PREFIX, or the path of a shared volume. It turns the schedule on. Every new cluster needs a new one.
  to: ""
  # cluster, or datacenter: then this release backs up only its own copies, to its own address, also while it is cut off.
  scope: cluster
  # 0s takes only the backups that a command asks for.
  every: 5min
  # How many of the latest backups stay. 0 keeps a day's worth.
  keep: 0
  # For how many days the day's last backup stays.
  keepDaily: 30
  # The URL of a server other than Amazon S3.
  endpoint: ""
  region: ""
  # What each node may upload in a second.
  rate: 32MiB
  # A secret with the keys `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Not needed if the service account has a role.
  existingSecret: ""
  # A secret with the key `ca.crt`, if a private authority has signed the server's certificate.
  authoritySecret: ""

serviceAccount:
  # An account for the nodes' pods. Without one, the chart creates it.
  existingName: ""
  # For the created account, such as { eks.amazonaws.com/role-arn: ARN }. A change restarts the pods one by one.
  annotations: {}

console:
  enabled: false

service:
  # False gives the clients' service a virtual IP address, which balances the HTTP clients of DynamoDB's API.
  headless: true
  annotations: {}

# Kubernetes does not let these change after the install.
storage:
  size: 10Gi
  # Defaults to the cluster's default class.
  className: ""

# A node sizes its caches by the memory limit.
resources:
  requests:
    cpu: 250m
    memory: 2Gi
  limits:
    memory: 2Gi

# For the pods of the upgrade hooks and of `helm test`.
hooks:
  resources:
    requests:
      cpu: 250m
      memory: 128Mi
    limits:
      memory: 256Mi

zones:
  # Each node takes its host's zone as its rack. This needs a ClusterRole that reads Kubernetes' nodes.
  asRacks: true
  label: topology.kubernetes.io/zone
  # How many zones there are. If it is set, replicas must be a multiple of it, because uneven zones load their nodes unevenly.
  count: 0

# ScheduleAnyway prefers an even spread, and DoNotSchedule requires it.
# Two pods on one host could have a quorum of some rows. Zones are only preferred, since hosts without a zone would take no pod.
spread:
  hosts: DoNotSchedule
  zones: ScheduleAnyway

# How long a restarted pod must be ready before a rollout goes on. Kubernetes ignores it before 1.34, and no request depends on it.
minReadySeconds: 15
# At least 30 are given. A pod serves for the first 15, while drivers connect to the pod that restarted before it.
terminationGracePeriodSeconds: 60

# Both need the Prometheus Operator's resource definitions.
prometheus:
  rules: false
  podMonitor: false
  # The labels by which Prometheus selects them.
  labels: {}
  # A secret with the key `token`, for reading metrics. Without one, a token is generated.
  existingSecret: ""

# Leaves runAsUser, runAsGroup and fsGroup out of all pods, so that OpenShift can choose them.
openShift: false
# For all pods.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
