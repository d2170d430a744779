#!/usr/bin/python3 -B
"""A SeaweedFS server on loopback with one bucket, over HTTP and HTTPS.

As a program, it runs a command whose environment describes such a server: seaweed.py COMMAND [ARGUMENT...]
"""

import contextlib
import json
import os
import pathlib
import random
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
import time

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

ROOT = pathlib.Path(__file__).resolve().parents[2]
WEED = shutil.which("weed") or shutil.which(ROOT / "artifacts/seaweedfs/bin/weed")
MISSING = "weed is not on the path, and fetching SeaweedFS needs micromamba"
BUCKET = "backups"
HOST = "127.0.0.1"


class Bucket:
    def __init__(self):
        self.client = boto3.Session().client(
            "s3", endpoint_url=os.environ["AWS_ENDPOINT_URL_S3"], config=Config(retries={"total_max_attempts": 1}))

    def sizes(self, prefix):
        return {key: size for key, size, _ in self.writes(prefix)}

    def writes(self, prefix):
        """The key, size and time of each object."""
        pages = self.client.get_paginator("list_objects_v2").paginate(Bucket=BUCKET, Prefix=prefix + "/")
        return {(item["Key"], item["Size"], item["LastModified"]) for page in pages for item in page.get("Contents", [])}

    def read(self, key):
        return self.client.get_object(Bucket=BUCKET, Key=key)["Body"].read()

    def write(self, key, content):
        self.client.put_object(Bucket=BUCKET, Key=key, Body=content)

    def delete(self, key):
        self.client.delete_object(Bucket=BUCKET, Key=key)

    def uploads(self, prefix):
        """The number of stored parts of each unfinished upload."""
        uploads = self.client.list_multipart_uploads(Bucket=BUCKET, Prefix=prefix + "/").get("Uploads", [])
        return [len(self.client.list_parts(Bucket=BUCKET, Key=one["Key"], UploadId=one["UploadId"]).get("Parts", [])) for one in uploads]

    def try_create(self):
        try:
            if not self.client.list_buckets()["Buckets"]:
                self.client.create_bucket(Bucket=BUCKET)
            self.write("writable", b"yes")
            return True
        except (BotoCoreError, ClientError):
            return False


def free_ports():
    """Ports below the range that the system gives to outgoing connections."""
    for port in random.sample(range(20_000, 30_000), 1_000):
        with socket.socket() as probe:
            try:
                probe.bind((HOST, port))
            except OSError:
                continue
        yield port


@contextlib.contextmanager
def serve():
    """Starts the server, and replaces this process's AWS variables with those for it."""
    services = ("master", "volume", "filer", "s3")
    ports = dict(zip(["s3.port.https", *(f"{service}.port{kind}" for service in services for kind in ("", ".grpc"))], free_ports()))
    keys = {"accessKey": "ID" + secrets.token_hex(9).upper(), "secretKey": secrets.token_hex(20)}
    options = ports | {
        "dir": ".", "ip": HOST, "ip.bind": HOST, "master.peers": "none", "master.telemetry": "false", "volume.max": 100,
        "s3": "true", "s3.config": "users.json", "s3.port.iceberg": 0, "s3.cert.file": "server.pem", "s3.key.file": "server.key",
        "s3.localSocket": "s3.socket", "filer.localSocket": "filer.socket"}
    with tempfile.TemporaryDirectory(prefix="coterie-seaweed-") as name, open(f"{name}/log", "wb") as log:
        home = pathlib.Path(name)
        (home / "users.json").write_text(json.dumps({"identities": [{"name": "nodes", "credentials": [keys], "actions": ["Admin"]}]}))
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=s3", "-addext", f"subjectAltName=IP:{HOST}",
             "-out", "server.pem", "-keyout", "server.key"], cwd=home, check=True, capture_output=True)
        for variable in [variable for variable in os.environ if variable.startswith("AWS_")]:
            del os.environ[variable]
        os.environ.update(
            AWS_ENDPOINT_URL_S3=f"http://{HOST}:{ports['s3.port']}", AWS_DEFAULT_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true",
            AWS_ACCESS_KEY_ID=keys["accessKey"], AWS_SECRET_ACCESS_KEY=keys["secretKey"], no_proxy="*", COTERIE_BUCKET=f"s3://{BUCKET}",
            COTERIE_S3_HTTPS=f"https://{HOST}:{ports['s3.port.https']}", COTERIE_S3_AUTHORITY=str(home / "server.pem"))
        server = subprocess.Popen(
            [WEED, "-logtostderr", "server", *(f"-{option}={value}" for option, value in options.items())],
            cwd=home, env={"HOME": name, "AWS_EC2_METADATA_DISABLED": "true"}, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            bucket, deadline = Bucket(), time.monotonic() + 180
            while not bucket.try_create():
                assert server.poll() is None and time.monotonic() < deadline, f"SeaweedFS did not start:\n{(home / 'log').read_text()}"
                time.sleep(0.5)
            yield bucket
        finally:
            server.kill()
            server.wait()
            for port in ports.values():
                for leftover in pathlib.Path("/tmp").glob(f"seaweedfs-*-{port}.sock"):
                    leftover.unlink()


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit("usage: seaweed.py COMMAND [ARGUMENT...]")
    if WEED is None:
        print(f"[skipped] 0 {pathlib.Path(sys.argv[-1]).name} with an S3 server -- {MISSING}")
        sys.exit(0)
    with serve():
        sys.exit(subprocess.call(sys.argv[1:]))
