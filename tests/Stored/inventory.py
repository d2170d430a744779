"""Everything in a cluster that a backup must bring back. Unlike a set's questions, these follow from the cluster's own schema."""

import hashlib
import json
import time

import contents
from cassandra.cluster import Session

# Longer answers are kept as their length and hash.
ROWS_SHOWN_MAX = 10

# An expiry is the time of the question plus the TTL, so two answers can differ by the time that the requests took.
EXPIRY_TOLERANCE_SECONDS = 120

EXPIRIES = "expiries of "
REPLICATION = "replication of "

SCHEMA = {
    "tables": "table_name, comment, default_time_to_live, gc_grace_seconds, extensions",
    "columns": "table_name, column_name, kind, position, clustering_order, type",
    "types": "type_name, field_names, field_types",
    "indexes": "table_name, index_name, kind, options",
}

Answers = dict[str, object]


def of_tables(session: Session) -> Answers:
    """The schema, and every row with its write times and expiries."""
    found = {}
    for keyspace, replication in rows_of(session, "SELECT keyspace_name, replication FROM system_schema.keyspaces"):
        if keyspace.startswith("system") or keyspace == "coterie_check":
            continue
        is_leader_based = "consistency = 'global'" in session.execute(f'DESCRIBE ONLY KEYSPACE "{keyspace}"').one().create_statement
        found[REPLICATION + keyspace] = replication
        found[f"{keyspace} is leader-based"] = is_leader_based
        for part, names in SCHEMA.items():
            question = f"SELECT {names} FROM system_schema.{part} WHERE keyspace_name = '{keyspace}'"
            found[f"{part} of {keyspace}"] = lines(rows_of(session, question))
        for [table] in rows_of(session, f"SELECT table_name FROM system_schema.tables WHERE keyspace_name = '{keyspace}'"):
            # A restored feed begins anew.
            if not table.endswith("_feed"):
                found |= of_table(session, keyspace, table, is_leader_based)
    return found


def of_table(session: Session, keyspace: str, table: str, is_leader_based: bool) -> Answers:
    name = f'"{keyspace}"."{table}"'
    where = f"keyspace_name = '{keyspace}' AND table_name = '{table}'"
    columns = rows_of(session, f"SELECT column_name, kind, type FROM system_schema.columns WHERE {where}")
    keys = [f'"{column}"' for column, kind, _ in columns if kind in ("partition_key", "clustering")]
    cells = [f'"{column}"' for column, kind, cql_type in columns if kind in ("regular", "static") and is_one_cell(cql_type)]

    # Rows of leader-based keyspaces get new write times.
    times = [] if is_leader_based else [f"writetime({cell})" for cell in cells]
    selected = ", ".join([*(f'"{column}"' for column, _, _ in columns), *times])
    found = {f"rows of {name}": shortened(lines(rows_of(session, f"SELECT {selected} FROM {name}")))}
    if cells:
        now = int(time.time())
        rows = rows_of(session, f"SELECT {', '.join([*keys, *(f'ttl({cell})' for cell in cells)])} FROM {name}")
        expiries = {json.dumps([*row[:len(keys)], cell]): now + ttl for row in rows for cell, ttl in zip(cells, row[len(keys):]) if ttl}
        if expiries:
            found[EXPIRIES + name] = expiries
    return found


def of_roles(session: Session) -> Answers:
    return {question: lines(rows_of(session, question)) for question in ("LIST ROLES", "LIST ALL PERMISSIONS", 'LIST ROLES OF "Ann\'s"')}


def with_expiries_of(expected: Answers, found: Answers) -> Answers:
    """Returns the found answers, with the expected expiries in place of those that are within the tolerance."""
    adjusted = dict(found)
    for question in expected.keys() & found.keys():
        if question.startswith(EXPIRIES):
            wanted = expected[question]
            adjusted[question] = {cell: wanted[cell] if abs(wanted.get(cell, 0) - at) <= EXPIRY_TOLERANCE_SECONDS else at
                                  for cell, at in found[question].items()}
    return adjusted


def without_replication(answers: Answers) -> Answers:
    return {question: answer for question, answer in answers.items() if not question.startswith(REPLICATION)}


def is_one_cell(cql_type: str) -> bool:
    """Whether a column has one write time and one TTL. Collections and user types that are not frozen have one for each element."""
    return cql_type.startswith(("frozen<", "vector<")) or ("<" not in cql_type and cql_type not in ("counter", "place"))


def rows_of(session: Session, question: str) -> list[list[object]]:
    return [[contents.plain(value) for value in row] for row in session.execute(question)]


def lines(rows: list[list[object]]) -> list[str]:
    return sorted(json.dumps(row, ensure_ascii=False) for row in rows)


def shortened(rows: list[str]) -> list[str] | str:
    return rows if len(rows) <= ROWS_SHOWN_MAX else f"{len(rows)} rows, SHA-256 {hashlib.sha256(''.join(rows).encode()).hexdigest()}"
