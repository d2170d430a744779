"""The examples of the shell, and of statements that other guides give to type there."""

import json
import uuid

import pytest
import shop

pytestmark = pytest.mark.long

SCRIPT = "INSERT INTO shop.cart (id, v) VALUES (2, 'coffee');\n"


@pytest.fixture
def one(site):
    [machine] = site.cluster(1)
    shop.create_cart(machine)
    return machine


def drinks(machine):
    return {row["v"] for row in machine.rows("SELECT v FROM shop.cart")}


@pytest.mark.follows("guide/shell.md")
def test_typing_statements(one, page):
    assert "tea" in one.type(page.step("# a prompt"), answer="SELECT v FROM shop.cart;\n")
    assert "tea" in one.type(page.step("# one statement"))
    (one.folder / "schema.cql").write_text(SCRIPT)
    one.type(page.step("# a script"))
    assert drinks(one) == {"tea", "coffee"}

    page.says("show where a read at `QUORUM` spends its time")
    traced = one.type("coterie cql", answer=page.block("TRACING ON"))
    assert "tea" in traced and "elapsed" in traced.lower()


@pytest.mark.follows("guide/shell/json.md")
def test_printing_json(one, page):
    printed = one.type(page.step("--json")).strip()
    page.says(f"    {printed}\n")

    page.says("Values have the forms that `INSERT JSON` reads")
    one.type(f"TRUNCATE shop.cart; INSERT INTO shop.cart JSON '{printed}'")
    assert one.rows("SELECT * FROM shop.cart") == [json.loads(printed)]


@pytest.mark.follows("guide/shell/csv.md")
def test_exporting_and_importing_csv(one, page):
    one.type(page.step("TO 'cart.csv'"))
    assert "1,tea" in one.type(page.step("TO STDOUT"))
    one.type("TRUNCATE shop.cart")
    page.says("`COPY FROM` reads the same values back")
    one.type(page.step("FROM 'cart.csv'"))
    assert drinks(one) == {"tea"}

    (one.folder / "karten.csv").write_text("".join(f"{number},skipped\n" for number in range(100)) + "2,Kaffee\n")
    one.type(page.step("karten.csv"))
    assert drinks(one) == {"tea", "Kaffee"}

    page.says("each file has its own header, format and refused rows")
    (one.folder / "parts").mkdir()
    (one.folder / "old.csv").write_text("id,v\n3,milk\n")
    (one.folder / "parts" / "cart-1.csv").write_text("v;id\njuice;4\nwater;five\n")
    one.type(page.step("old.csv"), status=1)
    assert drinks(one) == {"tea", "Kaffee", "milk", "juice"}
    assert "water" in (one.folder / "parts" / "cart-1.refused.csv").read_text()


@pytest.mark.follows("guide/shell/csv-formats.md")
def test_naming_the_format_of_a_file(one, page):
    (one.folder / "cart.csv").write_text("id;v\n2;café\n", encoding="windows-1252")
    one.type(page.step("windows-1252"))
    assert drinks(one) == {"tea", "café"}


@pytest.mark.follows("guide/shell/copy-options.md")
def test_copying_with_options(one, page):
    one.type(page.step("TO 'cart.csv'"))
    assert (one.folder / "cart.csv").read_text(encoding="utf-8").splitlines() == ["\ufeffid;v", "1;tea"]
    one.type(page.step("TTL = 3600"))
    assert 0 < one.rows("SELECT ttl(v) AS seconds FROM shop.cart")[0]["seconds"] <= 3600


@pytest.mark.follows("guide/shell/scripts.md")
def test_running_scripts(one, page):
    (one.folder / "schema.cql").write_text(SCRIPT)
    one.type(page.step("-f schema.cql"))
    assert "coffee" in one.type(page.step("USE shop"))

    page.says("A script stops at the first statement that fails, with exit status 1")
    (one.folder / "schema.cql").write_text("DELETE FROM shop.cart WHERE id = 2;\nSELECT * FROM shop.missing;\nTRUNCATE shop.cart;\n")
    one.type(page.step("< schema.cql"), status=1)
    assert drinks(one) == {"tea"}

    page.says("A script can carry its own rows")
    assert "coffee" in one.type("coterie cql", answer=page.block("FROM STDIN;"))


@pytest.mark.follows("compatibility.md")
def test_loading_a_schema_that_was_dumped(one, page):
    schema = one.type("DESCRIBE SCHEMA")
    (one.folder / "schema.cql").write_text(schema)
    one.type("DROP KEYSPACE shop")

    one.type(page.step("-f schema.cql"))
    assert one.type("DESCRIBE SCHEMA") == schema


@pytest.mark.follows("guide/carts.md")
def test_removing_only_the_lines_that_were_seen(one, page):
    page.says("\n  WITH conflicts = 'add_wins';")
    one.type("DROP TABLE shop.cart; USE shop; " + page.step("CREATE TABLE") + " WITH conflicts = 'add_wins'")
    insert, total, lines, delete = (f"USE shop; {page.step(part).split(';')[0]}" for part in ("INSERT", "sum(", "sku, line FROM", "DELETE"))

    def add():
        one.type(insert.replace("?, ?, ?", f"'ann', 'tea', {uuid.uuid4()}"))

    def quantity():
        [row] = one.rows(total.replace("?", "'ann'"))
        return list(row.values())[1]

    add()
    add()
    assert quantity() == 2
    seen = ", ".join(row["line"] for row in one.rows(lines.replace("?", "'ann'")))
    add()

    page.says("removes the lines that you have seen")
    one.type(delete.replace("?", "'ann'", 1).replace("?", "'tea'", 1).replace("?", f"({seen})"))
    assert quantity() == 1


@pytest.mark.follows("guide/carts/siblings.md")
def test_keeping_concurrent_versions(one, page):
    one.type("USE shop; " + page.step("CREATE TABLE"))
    read = "USE shop; " + page.step("SELECT")
    delete, insert = (page.step(part).split(";")[0] for part in ("DELETE", "INSERT"))

    def write(body, seen):
        versions = f"({', '.join(row['version'] for row in seen)})"
        values = f"{uuid.uuid4()}, '{body}'"
        one.type(f"USE shop; BEGIN UNLOGGED BATCH {delete.replace('?', versions)}; {insert.replace('?, ?', values)}; APPLY BATCH")

    write("tea", [])
    seen_by_both = one.rows(read)
    write("tea, milk", seen_by_both)
    write("tea, sugar", seen_by_both)
    page.says("| tea, milk · tea, sugar |")
    siblings = one.rows(read)
    assert sorted(row["body"] for row in siblings) == ["tea, milk", "tea, sugar"]

    write("tea, milk, sugar", siblings)
    assert [row["body"] for row in one.rows(read)] == ["tea, milk, sugar"]


@pytest.mark.follows("guide/console/query.md")
def test_the_example_of_the_query_page(site, page):
    [one] = site.cluster(1)
    shop.create(one, "'dc1': 1")
    one.type("CREATE TABLE shop.cart (customer text PRIMARY KEY); INSERT INTO shop.cart (customer) VALUES ('ann')")
    assert one.rows(page.step("SELECT")) == [{"customer": "ann"}]
