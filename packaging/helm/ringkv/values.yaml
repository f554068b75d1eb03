# docs/kubernetes.md describes the chart.

# Required: the ringkv image, with its tag or digest.
image: ""

# Required: the name of a Secret with the files of `kvctl secret create`.
secret: ""

# The number of pods. It is at least 3, and each pod needs its own machine.
nodes: 3

# The claim of each pod. An empty className means the default class. Kubernetes refuses to change these values later.
storage:
  size: 10Gi
  className: ""

# The resources of each node. They suit kvnode's default --memory of 256MiB.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Spread the pods over zones, and use each pod's zone as its rack. This needs Kubernetes 1.35.
zones: true

# Listen on [::] instead of 0.0.0.0. Set this if the cluster's primary address family is IPv6.
ipv6: false

# Let the cluster choose the pods' user, group and fsGroup, instead of 7400.
openshift: false

# Leave out the pre-upgrade hook, as --no-hooks does. Argo CD needs this for its first sync. Never lower `nodes` with it.
skipHook: false

# Keep a rollout from stopping a ready pod while another is unready: true, false or auto.
# The guard is a ValidatingAdmissionPolicy with a binding, so it needs cluster-wide rights. `helm uninstall` keeps both.
# auto turns it on for a new release, and leaves an installed release as it is.
rolloutGuard: auto

# Further settings of kvnode, such as RINGKV_MEMORY: 2GiB.
env: {}

# Regular backups into a claim of their own. The schedule is in UTC.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 14
  # Whether a backup must be of one moment: "prefer" (also if empty), "require" or "off". Keep the quotes.
  moment: ""
  # A backup that has not finished after this time is stopped, so that the next one can start.
  deadlineHours: 23
  # A restic repository that also gets each backup, such as s3:https://HOST/BUCKET/PATH.
  repository: ""
  # The name of a Secret with restic's variables: RESTIC_PASSWORD, and credentials such as AWS_ACCESS_KEY_ID.
  secret: ""
  storage:
    size: 20Gi
    className: ""

# A ServiceMonitor for the Prometheus Operator, with the labels that your Prometheus selects.
serviceMonitor:
  enabled: false
  labels: {}
