"""`coterie migrate` from a cluster that has tables of items."""

import subprocess

from coterie_cluster import COTERIE, Cluster
from sdk import create_table


def test_tables_of_items_are_named_and_left_out_and_the_target_can_still_create_them(cluster, tmp_path):
    kinds = {"not_moved": "global", "not_moved_either": "eventual"}
    for name, kind in kinds.items():
        create_table(cluster.nodes[0], name, kind)

    with Cluster(nodes=1) as target:
        told = subprocess.run(
            [COTERIE, "migrate", "--from", cluster.contact, "--to", target.contact, "--keyspace", "dynamodb", "--keyspace", "dynamodb_leaderless"],
            cwd=tmp_path, stdout=subprocess.PIPE, text=True)
        assert told.returncode == 1
        for name, kind in kinds.items():
            assert f".{name}: it belongs to DynamoDB's API" in told.stdout
            create_table(target.nodes[0], name, kind)
