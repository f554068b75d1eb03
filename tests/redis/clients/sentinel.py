"""Usage: sentinel.py PORT… This is the driver of failover_test.py for redis-py."""
import os
import sys

import redis

token = os.environ.get("TOKEN")
login = {"password": token, "ssl": True, "ssl_ca_certs": os.environ["CA_FILE"]} if token else {}
sentinel = redis.Sentinel([("127.0.0.1", int(port)) for port in sys.argv[1:]],
                          sentinel_kwargs={"socket_timeout": 2, "retry": None, **login})
client = sentinel.master_for("ringkv", client_name="bucket=names", socket_timeout=6, **login)
for key in sys.stdin:
    try:
        print(client.incr(key.strip()), flush=True)
    except redis.RedisError as error:
        print(ascii(str(error)), flush=True)
