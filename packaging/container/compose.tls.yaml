# Three ringkv nodes on one machine, with TLS and tokens. docs/install.md has the commands that start them.

x-node: &node
  build:
    context: ../..
    dockerfile: packaging/container/Dockerfile
  restart: unless-stopped
  # A node takes up to 30 seconds to finish its requests.
  stop_grace_period: 40s
  # The image's own check has no token. This one proves the node's key instead.
  healthcheck:
    test: ["CMD", "kvctl", "--data", "/var/lib/ringkv/data", "health"]

x-cluster: &cluster
  RINGKV_TLS: "true"
  RINGKV_RESP: 0.0.0.0:7402
  RINGKV_HTTP: 0.0.0.0:7403
  # Only a node with an empty volume needs the token.
  RINGKV_JOIN_TOKEN: ${JOIN_TOKEN:-}

services:
  n1:
    <<: *node
    hostname: n1
    environment:
      <<: *cluster
      RINGKV_NAME: n1
      # Only the very first start sets BOOTSTRAP, so that n1 can't create a second cluster after losing its volume.
      # In that case, start it with JOIN_TOKEN and N1_JOIN=n2:7400,n3:7400.
      RINGKV_BOOTSTRAP: ${BOOTSTRAP:-false}
      RINGKV_JOIN: ${N1_JOIN:-}
    ports: ["127.0.0.1:7401:7401", "127.0.0.1:7402:7402", "127.0.0.1:7403:7403"]
    volumes: ["n1:/var/lib/ringkv"]
  n2:
    <<: *node
    hostname: n2
    environment:
      <<: *cluster
      RINGKV_NAME: n2
      RINGKV_JOIN: n1:7400,n3:7400
    ports: ["127.0.0.1:7411:7401", "127.0.0.1:7412:7402", "127.0.0.1:7413:7403"]
    volumes: ["n2:/var/lib/ringkv"]
  n3:
    <<: *node
    hostname: n3
    environment:
      <<: *cluster
      RINGKV_NAME: n3
      RINGKV_JOIN: n1:7400,n2:7400
    ports: ["127.0.0.1:7421:7401", "127.0.0.1:7422:7402", "127.0.0.1:7423:7403"]
    volumes: ["n3:/var/lib/ringkv"]

volumes:
  n1: {name: ringkv-tls-n1}
  n2: {name: ringkv-tls-n2}
  n3: {name: ringkv-tls-n3}
