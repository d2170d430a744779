"""The tables of DynamoDB's API that a set holds, and the questions about them. Requests are signed here, so that no SDK is needed."""

import datetime
import hashlib
import hmac
import json
import urllib.error
import urllib.request

KINDS = ("global", "agreed", "regional", "eventual")
REGION = "us-east-1"

# A question is the prefix, an operation and its request.
PREFIX = "DynamoDB "
QUESTIONS = tuple(f"{PREFIX}{operation} {json.dumps(request)}" for kind in KINDS for operation, request in (
    ("Scan", {"TableName": kind, "ConsistentRead": True}),
    ("ListTagsOfResource", {"ResourceArn": f"arn:aws:dynamodb:{REGION}:000000000000:table/{kind}"}),
))

ONE_OF_EACH_TYPE = {
    "s": {"S": "Größe"}, "n": {"N": "-1.5"}, "b": {"B": "AP8A"}, "t": {"BOOL": True}, "z": {"NULL": True},
    "l": {"L": [{"N": "1"}, {"M": {"in": {"S": ""}}}]}, "ss": {"SS": ["a", "b"]}, "ns": {"NS": ["1", "2"]}, "bs": {"BS": ["AA=="]},
}


class Client:
    """Sends requests to one node with the access key in a file that `coterie dev --auth` has written."""

    def __init__(self, address, key_file):
        variables = dict(line.split("=", 1) for line in key_file.read_text().splitlines())
        self.host = f"{address}:8000"
        self.key_id = variables["AWS_ACCESS_KEY_ID"]
        self.secret = variables["AWS_SECRET_ACCESS_KEY"]

    def call(self, operation, **request):
        body = json.dumps(request).encode()
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y%m%dT%H%M%SZ")
        signed = {"host": self.host, "x-amz-date": now, "x-amz-target": f"DynamoDB_20120810.{operation}"}
        headers = {**signed, "content-type": "application/x-amz-json-1.0", "authorization": self.authorization(signed, body)}
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with direct.open(urllib.request.Request(f"http://{self.host}/", body, headers), timeout=60) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{operation} failed: {error.read().decode()}") from None

    def authorization(self, headers, body):
        """The header of signature version 4. The headers must be in the order of their names."""
        now, names = headers["x-amz-date"], ";".join(headers)
        scope = f"{now[:8]}/{REGION}/dynamodb/aws4_request"
        lines = [f"{name}:{value}" for name, value in headers.items()]
        request = "\n".join(["POST", "/", "", *lines, "", names, hashlib.sha256(body).hexdigest()])
        signature = f"AWS4{self.secret}".encode()
        for part in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"):
            signature = hmac.digest(signature, part.encode(), "sha256")
        return f"AWS4-HMAC-SHA256 Credential={self.key_id}/{scope}, SignedHeaders={names}, Signature={signature.hex()}"


def fill(client):
    for kind in KINDS:
        client.call("CreateTable", TableName=kind, BillingMode="PAY_PER_REQUEST", Tags=[{"Key": "coterie:consistency", "Value": kind}],
                    KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
                    AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
        for name in ("kept", "changed", "deleted"):
            client.call("PutItem", TableName=kind, Item={"id": {"S": name}, **ONE_OF_EACH_TYPE})
        client.call("DeleteItem", TableName=kind, Key={"id": {"S": "deleted"}})
        if kind != "eventual":
            client.call("UpdateItem", TableName=kind, Key={"id": {"S": "changed"}}, UpdateExpression="ADD n :one REMOVE l",
                        ConditionExpression="attribute_exists(id)", ExpressionAttributeValues={":one": {"N": "1"}})


def answers(client, questions=QUESTIONS):
    found = {}
    for question in questions:
        operation, request = question.removeprefix(PREFIX).split(" ", 1)
        found[question] = client.call(operation, **json.loads(request))
    return found
