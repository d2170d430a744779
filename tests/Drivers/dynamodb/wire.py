"""DynamoDB's API without an SDK, for requests that none would send."""

import http.client
import json
import zlib


class Wire:
    """One connection to a node."""

    def __init__(self, node):
        self.http = http.client.HTTPConnection(node.dynamodb.removeprefix("http://"), timeout=60)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.http.close()

    def send(self, operation, request):
        """The request is bytes, or what becomes JSON."""
        headers = {"content-type": "application/x-amz-json-1.0", "x-amz-target": f"DynamoDB_20120810.{operation}"}
        body = request if isinstance(request, bytes) else json.dumps(request, ensure_ascii=False).encode()
        self.http.request("POST", "/", body, headers)
        return self.receive()

    def begin(self, operation, length):
        """Sends only the head of a request."""
        self.http.putrequest("POST", "/")
        self.http.putheader("x-amz-target", f"DynamoDB_20120810.{operation}")
        self.http.putheader("content-length", length)
        self.http.endheaders()

    def receive(self):
        """The error as "TYPE STATUS" or None, and the answer without the error's type and message."""
        response = self.http.getresponse()
        body = response.read()
        assert int(response.headers["x-amz-crc32"]) == zlib.crc32(body)
        answer = json.loads(body or b"{}")
        if response.status == 200:
            return None, answer
        assert answer.pop("message", None) or answer.pop("Message")
        return f"{answer.pop('__type').split('#')[1]} {response.status}", answer
