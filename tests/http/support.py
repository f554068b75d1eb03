"""An HTTP client for tests. It sends the target exactly as given, and raises nothing for an error status."""
import http.client
import json as json_module

from processes import WAIT_S


class Response:
    """`headers` ignores the case of names, and gives None for a header that is absent."""

    def __init__(self, received):
        self.status = received.status
        self.headers = received.headers
        self.body = received.read()

    @property
    def json(self):
        return json_module.loads(self.body)

    def __repr__(self):
        return f"<{self.status} {self.body[:1000]!r}>"


def connect(node_or_url):
    url = node_or_url if isinstance(node_or_url, str) else node_or_url.url
    return http.client.HTTPConnection(url.removeprefix("http://").rstrip("/"), timeout=WAIT_S)


def request(node_or_url, method, target, body=None, headers=None, json=None):
    """Sends one request on a new connection. `body` is bytes or text. `json` is sent as application/json."""
    headers = dict(headers or {})
    if json is not None:
        body = json_module.dumps(json)
        headers.setdefault("Content-Type", "application/json")
    connection = connect(node_or_url)
    try:
        connection.request(method, target, body.encode() if isinstance(body, str) else body, headers)
        return Response(connection.getresponse())
    finally:
        connection.close()
