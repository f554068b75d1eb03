# One ringkv node, installed from the Debian package. Build it in the root of the checkout, on Debian 12:
#   tools/package && docker build -t ringkv -f packaging/container/Dockerfile .
FROM debian:12-slim

COPY build/packages/ringkv_*.deb /tmp/
# The user has a fixed id, so that every later image can open the same volume.
RUN groupadd --gid 7400 ringkv \
 && useradd --uid 7400 --gid 7400 --home-dir /var/lib/ringkv --shell /usr/sbin/nologin ringkv \
 && apt-get update \
 && apt-get install --yes --no-install-recommends /tmp/ringkv_*.deb \
 && rm -rf /tmp/ringkv_*.deb /var/lib/apt/lists/*
COPY packaging/container/start-node /usr/local/bin/

USER 7400:7400
VOLUME /var/lib/ringkv
EXPOSE 7400 7401 7402 7403
# kvctl asks 127.0.0.1:7401. Set RINGKV_NODE if the node listens elsewhere.
# With TLS, override the check: --health-cmd 'kvctl --data /var/lib/ringkv/data health'
HEALTHCHECK --interval=10s --timeout=10s --start-period=60s CMD ["kvctl", "health"]
ENTRYPOINT ["start-node"]
