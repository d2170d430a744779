"""Loses a whole cluster while applications write, and restores one of another size as docs/guide/backups.md describes."""

import collections
import contextlib
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from applications import Bank, Shop
from coterie_cluster import COTERIE
from servers import Servers, address, began, eventually

WRITES_MIN = 20


@contextlib.contextmanager
def timed(what):
    start = time.monotonic()
    yield
    print(f"{what}: {time.monotonic() - start:.1f} s")


def write_until_lost(cluster, prefix, shop, bank):
    """Returns the time at which all nodes were killed."""
    lost = threading.Event()

    def keep_writing(application):
        while not lost.is_set():
            application.write()

    def have_written():
        for writer in writers:
            assert not writer.done(), repr(writer.exception())
        return min(len(shop.acknowledged), len(bank.acknowledged)) >= WRITES_MIN

    with ThreadPoolExecutor() as pool, shop.running(cluster):
        writers = [pool.submit(keep_writing, application) for application in (shop, bank, bank)]
        try:
            eventually(have_written, "the applications' writes")
            for _ in range(3):
                cluster.next_backup(prefix)
            assert have_written()
            for node in cluster.nodes:
                node.kill_at_once()
            return time.time()
        finally:
            lost.set()


def assert_found(what, application, found, backup):
    promised = {write for write, at in application.acknowledged.items() if at < began(backup)}
    print(f"{what}: {len(application.acknowledged)} acknowledged, {len(promised)} before the backup began, {len(found)} restored")
    assert len(promised) >= WRITES_MIN
    assert not promised - set(found)


def test_applications_continue_on_a_restored_cluster_of_another_size(prefix, tmp_path):
    key_file, other_key_file = tmp_path / "key-file", tmp_path / "other-key-file"
    for file in (key_file, other_key_file):
        subprocess.run([COTERIE, "access-key", "key-file", file], check=True, capture_output=True)
    shop = Shop(tmp_path, "password-of-shop")
    with Servers(3, key_file, Backup={"To": address(prefix), "Every": "10s", "Keep": 2}) as original:
        for role in ("shop", "bank"):
            original.cql(f"CREATE ROLE {role} WITH LOGIN = true AND PASSWORD = 'password-of-{role}'")
            original.cql(f"GRANT CREATE ON ALL KEYSPACES TO {role}")
        bank = Bank(original.run("access-key", "create", "bank"))
        bank.connect(original)
        bank.create_tables()
        lost_at = write_until_lost(original, prefix, shop, bank)
    assert not original.directory.exists()

    with Servers(1, other_key_file) as mistaken:
        assert "DynamoDb:KeyFile" in mistaken.refusal("restore", "--from", address(prefix), "--roles")
        assert "checkouts" not in mistaken.cql("DESCRIBE TABLES")

    with contextlib.ExitStack() as stack:
        with timed("starting five nodes"):
            cluster = stack.enter_context(Servers(5, key_file, Backup={"To": address(f"{prefix}-2"), "Every": "30s"}))
        backup = cluster.backups(prefix)[0]
        print(f"the last complete backup has {backup['bytes']} bytes, and began {lost_at - began(backup):.1f} s before the loss")
        with timed("restoring"):
            assert backup["name"] in cluster.run("restore", "--from", address(prefix), "--roles")

        bank.connect(cluster)
        whole, partial = bank.transfers()
        assert_found("transfers", bank, whole, backup)
        print(f"transfers that ran during the backup and are restored in part: {len(partial)}")
        assert partial or bank.total() == 0

        def sales_match():
            return shop.sales() == collections.Counter(product for order in shop.orders().values() for product in order)

        # The restored projection might match by chance, without a rebuild.
        cluster.cql("TRUNCATE shop.sold_lines")
        with timed("starting the shop and rebuilding its projection"):
            stack.enter_context(shop.running(cluster))
            assert_found("orders", shop, shop.orders(), backup)
            eventually(sales_match, "the rebuilt projection")

        shop.write()
        eventually(sales_match, "a new order in the projection")
        for _ in range(20):
            bank.write()
        assert bank.transfers()[0] > whole
        cluster.next_backup(f"{prefix}-2")
