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

# Further settings of kvnode, such as RINGKV_MEMORY: 2GiB.
env: {}

# Regular backups into a claim of their own. The schedule is in UTC.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 14
  storage:
    size: 20Gi
    className: ""

# A ServiceMonitor for the Prometheus Operator, with the labels that your Prometheus selects.
serviceMonitor:
  enabled: false
  labels: {}
