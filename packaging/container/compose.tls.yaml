# Three ringkv nodes on one machine, with TLS and tokens. docs/deployment.md has the commands that start them.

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
    # A cluster that was founded with join tokens refuses a secret. For it, set SECRET_FILE to an empty text, and give
    # a node with an empty volume JOIN_TOKEN.
    RINGKV_CLUSTER_SECRET_FILE: ${SECRET_FILE-/run/ringkv/kv-secret/cluster.secret}
    RINGKV_JOIN_TOKEN: ${JOIN_TOKEN-}

services:
  n1:
    <<: *node
    hostname: n1
    ports: ["127.0.0.1:7401:7401", "127.0.0.1:7402:7402", "127.0.0.1:7403:7403"]
    volumes: ["n1:/var/lib/ringkv", "secret:/run/ringkv:ro"]
  n2:
    <<: *node
    hostname: n2
    ports: ["127.0.0.1:7411:7401", "127.0.0.1:7412:7402", "127.0.0.1:7413:7403"]
    volumes: ["n2:/var/lib/ringkv", "secret:/run/ringkv:ro"]
  n3:
    <<: *node
    hostname: n3
    ports: ["127.0.0.1:7421:7401", "127.0.0.1:7422:7402", "127.0.0.1:7423:7403"]
    volumes: ["n3:/var/lib/ringkv", "secret:/run/ringkv:ro"]
  # Only `docker compose run --rm secret` starts this. Compose's own `secrets` would keep the owner that the file has on the
  # host, and user 7400 could not read it. A new volume at /var/lib/ringkv belongs to that user.
  secret:
    image: ringkv:latest
    pull_policy: never
    profiles: ["tools"]
    entrypoint: ["kvctl", "secret", "create", "--out", "/var/lib/ringkv/kv-secret"]
    network_mode: none
    volumes: ["secret:/var/lib/ringkv"]

volumes:
  n1: {name: ringkv-tls-n1}
  n2: {name: ringkv-tls-n2}
  n3: {name: ringkv-tls-n3}
  secret: {name: ringkv-tls-secret}
