"""Backups to a bucket while nodes and objects fail."""

import http.server
import os
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from servers import Servers, address, assert_no_keys, eventually

ROW_BYTES = 50_000


def fill(cluster, rows):
    """The rows do not compress."""
    cluster.cql(";\n".join([
        f"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {len(cluster.nodes)}}}",
        "CREATE TABLE k.t (id int PRIMARY KEY, v blob)",
        *(f"INSERT INTO k.t (id, v) VALUES ({n}, 0x{os.urandom(ROW_BYTES).hex()})" for n in range(rows))]))


def assert_restores(cluster, prefix, rows, name="copy"):
    cluster.run("restore", "--from", address(prefix), "--table", "k.t", "--as", name)
    assert re.search(rf"\b{rows}\b", cluster.cql(f"SELECT count(v) FROM k.{name}"))


def table_files(bucket, prefix):
    return [key for key, size in bucket.sizes(f"{prefix}/.files").items() if size > ROW_BYTES]


def test_the_schedule_and_its_retention_continue_with_any_node_dead_or_frozen(bucket, prefix):
    with Servers(3, Backup={"To": address(prefix), "Every": "2s", "Keep": 2, "KeepDaily": 0}) as cluster:
        fill(cluster, 23)
        first = cluster.next_backup(prefix)
        for index, node in enumerate(cluster.nodes):
            for fail, recover in ((node.kill, node.start), (node.pause, node.resume)):
                fail()
                cluster.next_backup(prefix, cluster.nodes[index - 1])
                recover()
                cluster.next_backup(prefix, node)

        eventually(lambda: not bucket.sizes(f"{prefix}/{first['name']}"), "the first backup's deletion")
        eventually(lambda: len(cluster.backups(prefix)) == 2, "only two backups")
        assert_restores(cluster, prefix, 23)


def test_a_node_killed_during_a_multipart_upload_leaves_nothing_behind(bucket, prefix):
    with ThreadPoolExecutor() as pool, Servers(1, S3={"UploadBytesPerSecond": "512KiB"}) as cluster:
        fill(cluster, 300)
        [node] = cluster.nodes
        interrupted = pool.submit(cluster.refusal, "backup", "--to", address(prefix), "--name", "interrupted")
        eventually(lambda: any(bucket.uploads(prefix)), "a stored part")
        node.kill()
        node.start()
        interrupted.result()
        assert bucket.uploads(prefix) and not cluster.backups(prefix)
        node.configure(S3={"UploadBytesPerSecond": "32MiB"})

        cluster.run("backup", "--to", address(prefix), "--name", "whole")

        assert not bucket.uploads(prefix)
        assert {key.split("/")[1] for key in bucket.sizes(prefix)} == {".cluster", ".files", "whole"}
        assert sum(bucket.sizes(prefix).values()) < 1.1 * 300 * ROW_BYTES
        assert_restores(cluster, prefix, 300)


def test_an_idle_backup_uploads_under_a_megabyte_for_each_node(bucket, prefix):
    with Servers(3) as cluster:
        fill(cluster, 100)
        cluster.run("backup", "--to", address(prefix), "--name", "first")
        assert sum(bucket.sizes(prefix).values()) > 3 * 100 * ROW_BYTES
        before = bucket.writes(prefix)
        eventually(lambda: all(time.time() > at.timestamp() + 1 for _, _, at in before), "a time that tells new objects from old ones")

        cluster.run("backup", "--to", address(prefix), "--name", "second")

        uploaded = sum(size for _, size, _ in bucket.writes(prefix) - before)
        print(f"an idle backup of three nodes uploads {uploaded} bytes")
        assert 0 < uploaded < 1_000_000


def test_a_restored_cluster_cannot_write_to_the_prefix_of_the_original(bucket, prefix):
    with Servers(1) as original:
        fill(original, 23)
        original.run("backup", "--to", address(prefix))
    before = bucket.writes(prefix)

    with Servers(1, Backup={"To": address(prefix), "Every": "1s", "Keep": 1, "KeepDaily": 0}) as copy:
        copy.run("restore", "--from", address(prefix))
        assert "another cluster" in copy.refusal("backup", "--keep", "1", "--name", "copy")
        assert "another cluster" in copy.refusal("backup", "--delete", "--name", copy.backups(prefix)[0]["name"])
        eventually(lambda: "another cluster" in copy.call("status", "--json").stdout, "the schedule's failure in the status")

    assert bucket.writes(prefix) == before


def test_a_damaged_or_missing_object_is_found_and_the_next_backup_replaces_it(bucket, prefix):
    def flip(key):
        content = bytearray(bucket.read(key))
        content[len(content) // 2] ^= 1
        bucket.write(key, content)

    with Servers(1) as cluster:
        fill(cluster, 23)
        cluster.run("backup", "--to", address(prefix), "--name", "first")
        for name, harm in (("damaged", flip), ("missing", bucket.delete)):
            [key] = table_files(bucket, prefix)
            harm(key)

            assert key in cluster.refusal("backup", "--to", address(prefix), "--verify")
            assert key in cluster.refusal("restore", "--from", address(prefix), "--table", "k.t", "--as", f"refused_{name}")

            cluster.run("backup", "--to", address(prefix), "--name", name)
            cluster.run("backup", "--to", address(prefix), "--verify", "--name", "first")
            assert_restores(cluster, prefix, 23, name)


def test_a_restore_survives_a_dead_or_frozen_worker_and_its_late_rows_do_no_harm(bucket, prefix):
    def files_of(index):
        return list(cluster.directory.glob(f"node{index}/restoring/*"))

    def restore_despite(fail, recover, name):
        """Returns whether the third node failed before it had finished its slice."""
        restoring = pool.submit(cluster.run, "restore", "--from", address(prefix), "--table", "g.t", "--as", name)
        while not files_of(3) and not restoring.done():
            time.sleep(0.005)
        fail()
        output = restoring.result()
        assert "900 rows" in output
        count = f"SELECT count(*) FROM g.{name} WHERE l CONTAINS 2 ALLOW FILTERING;"
        assert re.search(r"\b900\b", cluster.run("cql", "--consistency", "QUORUM", script=count))
        cluster.run("cql", script="\n".join(f"DELETE FROM g.{name} WHERE id = {n};" for n in range(900)))
        recover()
        eventually(lambda: not files_of("*"), "the end of all workers")
        assert re.search(r"\s0\s", cluster.run("cql", "--consistency", "QUORUM", script=count))
        return f"other nodes take the share of {worker.address}" in output

    with ThreadPoolExecutor() as pool, Servers(3) as cluster:
        cluster.cql(
            "CREATE KEYSPACE g WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global';"
            "CREATE TABLE g.t (id int PRIMARY KEY, l list<int>)")
        cluster.run("cql", script="\n".join(f"INSERT INTO g.t (id, l) VALUES ({n}, [1, 2]);" for n in range(900)))
        cluster.run("backup", "--to", address(prefix))
        worker = cluster.nodes[2]
        assert any(restore_despite(worker.pause, worker.resume, f"frozen{attempt}") for attempt in range(3))
        assert any(restore_despite(worker.kill, worker.start, f"dead{attempt}") for attempt in range(3))


def test_no_key_is_shown_or_stored(bucket, prefix, monkeypatch):
    """Servers checks every output and log."""
    with Servers(1, Backup={"To": address(prefix), "Every": "1h"}, Logging={"Level": "Trace"}) as cluster:
        eventually(lambda: cluster.backups(prefix), "the first backup")
        assert prefix in cluster.run("status", "--json")
        assert_no_keys("".join(bucket.read(key).decode("latin-1") for key in bucket.sizes(prefix)))
        assert "the bucket does not exist" in cluster.refusal("backup", "--to", "s3://missing/prefix")
        for scheme in ("s3", "https"):
            with_keys = f"{scheme}://{os.environ['AWS_ACCESS_KEY_ID']}:{os.environ['AWS_SECRET_ACCESS_KEY']}@backups.invalid/{prefix}"
            cluster.refusal("backup", "--to", with_keys)
            cluster.refusal("restore", "--from", with_keys)
        assert_no_keys(cluster.logs())

        monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "a-mistyped-secret")
        cluster.nodes[0].configure()

        assert "403" in cluster.refusal("backup")
        eventually(lambda: "answered 403" in cluster.call("status", "--json").stdout, "the refusal in the status")


def test_a_web_identity_is_exchanged_for_keys(prefix, monkeypatch, tmp_path):
    """One stand-in on loopback issues the keys, and records the requests that are signed with them."""
    seen = []

    class Amazon(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            seen.append(self.rfile.read(int(self.headers["Content-Length"])).decode())
            self.answer("""<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>ISSUED</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>
                <Expiration>2099-01-01T00:00:00Z</Expiration></Credentials>
                <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/backups/node</Arn></AssumedRoleUser>
                </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""")

        def do_GET(self):
            seen.append(self.headers["Authorization"])
            self.answer("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")

        def answer(self, text):
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Amazon) as amazon, Servers(1) as cluster:
        threading.Thread(target=amazon.serve_forever, daemon=True).start()
        endpoint = f"http://127.0.0.1:{amazon.server_port}"
        (tmp_path / "token").write_text("token-of-the-pod")
        with monkeypatch.context() as pod:
            pod.setenv("AWS_ENDPOINT_URL_STS", endpoint)
            pod.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(tmp_path / "token"))
            pod.setenv("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/backups")
            pod.setenv("HOME", str(tmp_path))
            pod.delenv("AWS_ACCESS_KEY_ID")
            pod.delenv("AWS_SECRET_ACCESS_KEY")
            cluster.nodes[0].configure(S3={"Endpoint": endpoint, "Region": "eu-north-1"})
        try:
            assert cluster.backups(prefix) == []
        finally:
            amazon.shutdown()

    assert "WebIdentityToken=token-of-the-pod" in seen[0]
    assert re.search(r"Credential=ISSUED/\d+/eu-north-1/s3", seen[-1])
