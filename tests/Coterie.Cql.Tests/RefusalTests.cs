using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>Statements that parse but are invalid or unsupported are refused, with a message that names the cause.</summary>
public sealed class RefusalTests
{
    private readonly Database _db = new();

    public RefusalTests()
    {
        _db.Create("CREATE TABLE t (k int, c int, d int, v int, s int static, l list<int>, f frozen<list<int>>, PRIMARY KEY (k, c, d))");
        _db.Create("CREATE TABLE two (a int, b int, v int, PRIMARY KEY ((a, b)))");
        _db.Create("CREATE TABLE texts (k int PRIMARY KEY, v text, b blob)");
        _db.Create("CREATE TABLE maps (k int PRIMARY KEY, m frozen<map<int, int>>)");
        _db.Create("CREATE TABLE mixed (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (c ASC, d DESC)");
    }

    public static TheoryData<string, string> Statements => new()
    {
        // Unsupported statements.
        { "CREATE OR REPLACE FUNCTION f () RETURNS NULL ON NULL INPUT", "CREATE FUNCTION" },
        { "CREATE AGGREGATE a (int)", "CREATE AGGREGATE" },
        { "CREATE MATERIALIZED VIEW v AS SELECT * FROM t", "CREATE MATERIALIZED VIEW" },
        { "CREATE ROLE r WITH OPTIONS = {'team': 'a'}", "requests_per_second and requests_in_flight" },
        { "CREATE ROLE r WITH OPTIONS = {'requests_per_second': 0}", "from 1 to 1000000" },
        { "ALTER ROLE r WITH OPTIONS = {'requests_in_flight': 'many'}", "not many" },
        { "CREATE ROLE r WITH ACCESS TO DATACENTERS {'dc1'}", "ACCESS" },
        { "GRANT EXECUTE ON ALL FUNCTIONS TO r", "ALL FUNCTIONS" },
        { "GRANT SELECT ON ALL MBEANS TO r", "ALL MBEANS" },
        { "CREATE TRIGGER x ON t USING 'y'", "CREATE TRIGGER" },
        { "DROP INDEX i", "Index 'ks.i' doesn't exist" },
        { "DROP INDEX other.y", "Index 'other.y' doesn't exist" },
        { "DROP FUNCTION f(int, text)", "DROP FUNCTION" },
        { "DROP MATERIALIZED VIEW v", "DROP MATERIALIZED VIEW" },
        { "DESCRIBE TABLE x", "'x' not found" },
        { "DESCRIBE MATERIALIZED VIEW t", "'t' not found" },

        // Unsupported clauses.
        { "UPDATE t SET v = 1 WHERE k = 1 AND c = 1 AND d = 1 IF v.f = 1", "element access" },
        { "UPDATE t SET v = 1 WHERE k IN (1, 2) AND c = 1 AND d = 1 IF v = 1", "IN on the partition key" },
        { "UPDATE t SET v = 1 WHERE k = 1 AND c IN (1, 2) AND d = 1 IF EXISTS", "IN on the clustering key" },
        { "DELETE FROM t WHERE k = 1 IF EXISTS", "must restrict all PRIMARY KEY columns" },
        { "INSERT INTO t JSON '{}'", "null value" },
        { """INSERT INTO texts JSON '{"k": 1, "v": "\ud83d"}'""", "Could not decode JSON" },
        { "SELECT k FROM t GROUP BY v", "Group by" },
        { "SELECT count(*) FROM t PER PARTITION LIMIT 1", "PER PARTITION LIMIT" },
        { "BEGIN COUNTER BATCH INSERT INTO t (k, c, d) VALUES (1, 1, 1) APPLY BATCH", "non-counter" },
        { "UPDATE t SET v = v + 1 WHERE k = 1 AND c = 1 AND d = 1", "non collection column v" },
        { "SELECT sum(l) FROM t", "cannot be added up" },
        { "SELECT l[0] FROM t", "not a map or a set" },
        { "SELECT 5 FROM t", "term 5" },
        { "SELECT ttl(k) FROM t", "PRIMARY KEY part k" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, myfun(1))", "myfun" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, ks.f(1))", "ks.f" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, {a: 1})", "user type literal" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, (1, 2))", "tuple literal" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, now())", "now" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, -'a')", "none of its type signatures match" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, ? + 1)", "Ambiguous" },
        { "SELECT 1 + 'a' FROM t", "not supported between 1 and 'a'" },
        { "SELECT cast(1 AS text) FROM t", "term 1" },

        // Queries that need ALLOW FILTERING.
        { "SELECT * FROM t WHERE v = 1", "\"v\"" },
        { "SELECT * FROM t WHERE v = 1", "ALLOW FILTERING" },
        { "SELECT * FROM t WHERE k = 1 AND c = 1 AND d = 1 AND v = 1", "\"v\"" },
        { "SELECT * FROM t WHERE c = 1", "\"c\"" },
        { "SELECT * FROM t WHERE token(k) > 1 AND c = 1", "\"c\"" },
        { "SELECT * FROM two WHERE a = 1", "\"a\"" },
        { "SELECT * FROM t WHERE k = 1 AND d = 1", "\"d\"" },
        { "SELECT * FROM t WHERE k = 1 AND c > 1 AND d = 1", "\"d\"" },
        { "SELECT * FROM t WHERE l CONTAINS 1", "\"l\"" },
        { "SELECT * FROM t WHERE l = [1] ALLOW FILTERING", "cannot be restricted" },
        { "SELECT * FROM t WHERE l CONTAINS KEY 1 ALLOW FILTERING", "CONTAINS KEY" },
        { "SELECT * FROM t WHERE v LIKE 1 ALLOW FILTERING", "LIKE" },
        { "SELECT * FROM t WHERE v IS NOT NULL", "IS" },
        { "SELECT * FROM t WHERE v != 1", "!=" },
        { "SELECT * FROM t WHERE expr(i, 'x')", "expr()" },
        { "SELECT * FROM maps WHERE m[1] = 1 ALLOW FILTERING", "frozen map column m" },
        { "SELECT * FROM t WHERE l[0] = 1", "l[" },

        // Restrictions that make no sense.
        { "SELECT * FROM t WHERE k > 1", "k" },
        { "SELECT * FROM t WHERE k = 1 AND k = 2", "k" },
        { "SELECT * FROM t WHERE k = 1 AND c = 1 AND c > 0", "c" },
        { "SELECT * FROM t WHERE k = 1 AND c > 1 AND c > 0", "c" },
        { "DELETE FROM t WHERE k = 1 AND token(k) > 0", "token" },
        { "SELECT * FROM t WHERE v = 1 AND v = 1 ALLOW FILTERING", "v" },
        { "SELECT * FROM t WHERE f = [1] AND f CONTAINS 1 ALLOW FILTERING", "f" },
        { "SELECT * FROM t WHERE k = 1 AND (c, d) > (1, 1) AND d < 2", "d" },
        { "SELECT * FROM t WHERE (d) > (1) ALLOW FILTERING", "(d)" },
        { "SELECT * FROM two WHERE token(b, a) > 0", "a, b" },
        { "SELECT * FROM t WHERE token(k) > 0 AND token(k) > 1", "token()" },
        { "SELECT * FROM t WHERE k = 1 AND (c, d) IN ((1, 2), (1))", "(c, d)" },
        { "SELECT * FROM t WHERE k = 1 AND (d, c) > (1, 2)", "(d, c)" },
        { "SELECT * FROM t WHERE k = 1 AND (c, d) > (1)", "(c, d)" },
        { "SELECT * FROM t ORDER BY c", "ORDER BY" },
        { "SELECT * FROM t WHERE k = 1 ORDER BY v", "v" },
        { "SELECT * FROM t WHERE k = 1 ORDER BY d", "d" },
        { "SELECT * FROM t WHERE k = 1 ORDER BY c ASC, d DESC", "d" },
        { "SELECT * FROM t WHERE k IN (1, 2) ORDER BY v", "Order by" },
        { "SELECT * FROM t LIMIT 0", "LIMIT" },
        { "SELECT * FROM t LIMIT -1", "LIMIT" },
        { "SELECT DISTINCT k, v FROM t", "v" },
        { "SELECT DISTINCT * FROM t", "DISTINCT" },
        { "SELECT DISTINCT a FROM two", "b" },
        { "SELECT DISTINCT s FROM t", "missing k" },
        { "SELECT DISTINCT s FROM t WHERE token(k) > 0", "missing k" },
        { "SELECT DISTINCT k FROM t WHERE v = 1 ALLOW FILTERING", "(v)" },
        { "SELECT DISTINCT k FROM t GROUP BY k, c", "clustering columns" },
        { "SELECT DISTINCT writetime(v) FROM t WHERE k = 1", "not v" },
        { "SELECT * FROM t WHERE x = 1", "x" },
        { "SELECT x FROM t", "x" },
        { "SELECT * FROM nope", "nope" },
        { "SELECT * FROM nope.t", "nope" },

        // Writes.
        { "INSERT INTO t (k, c, v) VALUES (1, 1, 1)", "d" },
        { "INSERT INTO t (c, d) VALUES (1, 1)", "k" },
        { "INSERT INTO t (k) VALUES (1)", "c, d" },
        { "INSERT INTO t (k, k) VALUES (1, 2)", "k" },
        { "INSERT INTO t (k, c) VALUES (1)", "names/values" },
        { "INSERT INTO t (k, c, d, x) VALUES (1, 1, 1, 1)", "x" },
        { "UPDATE t SET k = 1 WHERE k = 1 AND c = 1 AND d = 1", "k" },
        { "UPDATE t SET s = 1 WHERE k = 1 IF v = 1", "c, d" },
        { "UPDATE t SET s = 1 WHERE k = 1 AND c = 1 AND d = 1 IF s = 1", "only static columns" },
        { "UPDATE t SET s = 1 WHERE k = 1 AND c = 1 AND d = 1 IF EXISTS", "only static columns" },
        { "UPDATE t SET v = 1 WHERE k = 1 AND c = 1", "d" },
        { "UPDATE t SET v = 1 WHERE k = 1 AND c = 1 AND d > 1", "UPDATE" },
        { "UPDATE t SET v = 1 WHERE c = 1 AND d = 1", "k" },
        { "UPDATE t SET v = 1 WHERE token(k) = 1", "token" },
        { "UPDATE t SET v = 1 WHERE k = 1 AND c = 1 AND d = 1 AND s = 1", "s" },
        { "UPDATE t SET s = 1 WHERE k = 1 AND c = 1", "c" },
        { "UPDATE t SET f = f + [1] WHERE k = 1 AND c = 1 AND d = 1", "frozen collection column f" },
        { "UPDATE t SET v[0] = 1 WHERE k = 1 AND c = 1 AND d = 1", "v" },
        { "UPDATE t SET l[0] = 1 WHERE k IN (1, 2) AND c = 1 AND d = 1", "list" },
        { "DELETE k FROM t WHERE k = 1", "k" },
        { "DELETE v FROM t WHERE k = 1 AND c > 1", "v" },
        { "DELETE v FROM t WHERE k = 1 AND c = 1", "d" },
        { "DELETE v[0] FROM t WHERE k = 1 AND c = 1 AND d = 1", "v" },
        { "DELETE FROM two WHERE a = 1", "b" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TTL 999999999", "ttl" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TTL -1", "TTL" },
        { "INSERT INTO t (k, c, d) VALUES (null, 1, 1)", "k" },
        { "INSERT INTO t (k, c, d) VALUES (1, null, 1)", "c" },
        { "BEGIN BATCH USING TIMESTAMP 1 INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TIMESTAMP 2; APPLY BATCH", "Timestamp" },
        { "INSERT INTO system.local (key) VALUES ('x')", "system" },
        { "TRUNCATE system.local", "system" },
        { "TRUNCATE nope", "nope" },
        { "USE nope", "nope" },

        // Indexes.
        { "CREATE INDEX ON t (c) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}", "case_sensitive" },
        { "CREATE INDEX ON texts (v) USING 'sai' WITH OPTIONS = {'ascii': 'maybe'}", "maybe" },
        { "CREATE INDEX ON texts (b) USING 'sai'", "blob" },
        { "CREATE INDEX ON t (v) USING 'sai' WITH OPTIONS = {'optimize_for': 'x'}", "vector options" },

        // Types.
        { "CREATE TABLE x (k int PRIMARY KEY, v set<duration>)", "set<duration>" },
        { "CREATE TABLE x (k int PRIMARY KEY, v map<duration, int>)", "map<duration, int>" },
        { "CREATE TABLE x (k int PRIMARY KEY, v list<frozen<map<int, frozen<set<duration>>>>>)", "frozen<set<duration>>" },
    };

    [Theory]
    [MemberData(nameof(Statements))]
    public void The_error_message_names_the_cause(string text, string named)
    {
        var exception = Record.Exception(() =>
        {
            if (_db.Compile(text) is Plans.ModificationPlan plan)
            {
                plan.AppendTo(new Plans.MutationSet(static _ => { }), Values.Bind(), default, []);
            }
        });
        Assert.IsType<CqlInvalidException>(exception);
        Assert.Contains(named, exception.Message, StringComparison.Ordinal);
    }

    public static TheoryData<string, object?[], string> BoundValuesRefused => new()
    {
        { "INSERT INTO t (k, c, d) VALUES (?, 1, 1)", [], "bind variables" },
        { "INSERT INTO t (k, c, d) VALUES (?, 1, 1)", [1, 2], "bind variables" },
        { "INSERT INTO t (k, c, d) VALUES (?, 1, 1)", [null], "k" },
        { "INSERT INTO t (k, c, d) VALUES (?, 1, 1)", [Unset.Value], "k" },
        { "INSERT INTO t (k, c, d) VALUES (?, 1, 1)", ["x"], "k" },
        { "INSERT INTO t (k, c, d) VALUES (1, ?, 1)", [null], "c" },
        { "INSERT INTO t (k, c, d, v) VALUES (1, 1, 1, :val)", [5L], "val" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TTL ?", [-1], "TTL" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TTL ?", [630_720_001], "ttl" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TIMESTAMP ?", [null], "timestamp" },
        { "INSERT INTO t (k, c, d) VALUES (1, 1, 1) USING TIMESTAMP ?", [long.MinValue], "timestamp" },
        { "INSERT INTO x (k) VALUES (?)", [""], "Key may not be empty" },
        { "INSERT INTO x (k) VALUES (?)", [new byte[65_536]], "65535" },
        { "INSERT INTO y (j, k, c) VALUES ('', ?, '')", [new byte[65_535]], "65535" },
        { "DELETE FROM y WHERE k = 'a' AND j = '' AND c = ?", [new byte[65_536]], "65535" },
    };

    [Theory]
    [MemberData(nameof(BoundValuesRefused))]
    public void Bound_values_are_not_trusted(string text, object?[] values, string named)
    {
        _db.Create("CREATE TABLE x (k text PRIMARY KEY)");
        _db.Create("CREATE TABLE y (k text, j text, c text, PRIMARY KEY ((k, j), c))");
        var exception = Assert.Throws<CqlInvalidException>(() => _db.Write(text, values));
        Assert.Contains(named, exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SELECT * FROM t WHERE k = ?", null)]
    [InlineData("SELECT * FROM t WHERE k IN ?", null)]
    [InlineData("SELECT * FROM t WHERE k = 1 AND c > ?", null)]
    [InlineData("SELECT * FROM t WHERE token(k) > ?", null)]
    [InlineData("SELECT * FROM t LIMIT ?", 0)]
    [InlineData("SELECT * FROM t LIMIT ?", null)]
    [InlineData("SELECT * FROM t WHERE k = ?", "no int")]
    public void Reads_do_not_trust_bound_values_either(string text, object? value) =>
        Assert.Throws<CqlInvalidException>(() => _db.Read(text, [value]));

    [Fact]
    public void Too_many_IN_values_are_refused()
    {
        Assert.Throws<CqlInvalidException>(() => _db.Read("SELECT * FROM t WHERE k IN ?", Enumerable.Range(0, 65_536).ToArray()));
        var numbers = Enumerable.Range(0, 256).ToArray();
        Assert.Throws<CqlInvalidException>(() => _db.Read("SELECT * FROM two WHERE a IN ? AND b IN ?", numbers, numbers));
        Assert.Empty(_db.Read("SELECT * FROM two WHERE a IN ? AND b IN ?", numbers, (int[])[1, 2]));
    }
}
