"""Writes that change what a set has stored, each with a question and the answer that it must have from then on.

Most of them depend on the stored value, so they also show that the state beside the rows is usable: counter sums, Paxos state,
Raft logs and the positions of feeds.
"""

from collections.abc import Collection
from typing import NamedTuple

from cassandra.cluster import Session


class Change(NamedTuple):
    table: str
    statement: str
    select: str
    where: str
    rows: list[list[object]]

    @property
    def question(self) -> str:
        return f"SELECT {self.select} FROM {self.table} WHERE {self.where}"


CHANGES = (
    Change("stored.many", "UPDATE stored.many SET v = 'changed' WHERE k = 7", "v", "k = 7", [["changed"]]),
    Change("stored.many", "DELETE FROM stored.many WHERE k = 8", "v", "k = 8", []),
    Change("stored.many", "INSERT INTO stored.many (k, v) VALUES (-1, 'new')", "v", "k = -1", [["new"]]),
    Change("stored.deleted", "DELETE FROM stored.deleted WHERE k = 1 AND c > 1 AND c < 37", "c", "k = 1", [[1], [37]]),
    Change("stored.collections", "UPDATE stored.collections SET l = l + ['last'] WHERE k = 1",
           "l", "k = 1", [[["first", "second", "a", "b", "z", "last"]]]),
    Change("stored.server_stamped", "UPDATE stored.server_stamped SET v = 'changed' WHERE k = 1", "v", "k = 1", [["changed"]]),
    Change("stored.overwritten", "UPDATE stored.overwritten SET w = 1 WHERE k = 1 IF v = 199", "v, w", "k = 1", [[199, 1]]),
    Change("agreed.account", "UPDATE agreed.account SET balance = 51 WHERE id = 'a' IF balance = 50", "balance", "id = 'a'", [[51]]),
    Change("stored.indexed", "UPDATE stored.indexed SET v = 'd' WHERE k = 7", "k", "v = 'd'", [[7]]),
    Change("stored.visits", "UPDATE stored.visits SET hits = hits + 1 WHERE page = 'start' AND day = 0",
           "hits", "page = 'start' AND day = 0", [[41]]),
    Change("stored.claimed", "UPDATE stored.claimed SET version = 11 WHERE name = 'ann' IF version = 10",
           "version", "name = 'ann'", [[11]]),
    Change("stored.orders_feed", "INSERT INTO stored.orders (k, v) VALUES (3, 'order 3')",
           "feed_seq, k", "feed_shard = 0 AND feed_seq > 4", [[5, 3]]),
)


def write(session: Session, questions: Collection[str]) -> dict[str, list[list[object]]]:
    """Changes the tables that the set's questions ask about, and returns the new questions with their right answers."""
    words = {word for question in questions for word in question.split()}
    made = [change for change in CHANGES if change.table in words]
    for change in made:
        session.execute(change.statement)
    return {change.question: change.rows for change in made}
