# Three ringkv nodes on one machine, without TLS, for experiments. compose.tls.yaml has the same nodes with TLS and tokens.
# docs/deployment.md has the commands that start them.

x-node: &node
  image: ringkv:latest
  pull_policy: never
  restart: unless-stopped
  # A node takes up to 30 seconds to finish its requests.
  stop_grace_period: 40s
  # A node's name is its host name.
  environment:
    RINGKV_BOOTSTRAP_EXPECT: "3"
    RINGKV_JOIN: n1:7400,n2:7400,n3:7400
    # Other containers use n1:7402, n2:7402 and n3:7402 as sentinels, and the nodes advertise these addresses. For Sentinel
    # on the host instead, give each node its published port, as in: command: ["--advertise-resp", "127.0.0.1:7412"]
    RINGKV_RESP: 0.0.0.0:7402
    RINGKV_HTTP: 0.0.0.0:7403
    # Whoever reaches these nodes may do everything, so the ports below are published only on loopback.
    RINGKV_INSECURE_NETWORK: "true"

services:
  n1:
    <<: *node
    hostname: n1
    ports: ["127.0.0.1:7401:7401", "127.0.0.1:7402:7402", "127.0.0.1:7403:7403"]
    volumes: ["n1:/var/lib/ringkv"]
  n2:
    <<: *node
    hostname: n2
    ports: ["127.0.0.1:7411:7401", "127.0.0.1:7412:7402", "127.0.0.1:7413:7403"]
    volumes: ["n2:/var/lib/ringkv"]
  n3:
    <<: *node
    hostname: n3
    ports: ["127.0.0.1:7421:7401", "127.0.0.1:7422:7402", "127.0.0.1:7423:7403"]
    volumes: ["n3:/var/lib/ringkv"]

volumes:
  n1: {name: ringkv-n1}
  n2: {name: ringkv-n2}
  n3: {name: ringkv-n3}
