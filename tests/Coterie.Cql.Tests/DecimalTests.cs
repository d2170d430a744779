using System.Globalization;
using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>Decimals compare by numeric value, although 1.0 and 1.00 remain two keys, each returned as it was written.</summary>
public sealed class DecimalTests
{
    private static readonly string[] Spellings = ["-1", "-1.0", "0", "0.00", "0.9", "1", "1.0", "1.00", "1.1", "1E+1", "10", "10.0"];
    private readonly Database _db = new();

    [Theory]
    [InlineData("ASC", "ASC")]
    [InlineData("ASC", "DESC")]
    [InlineData("DESC", "ASC")]
    [InlineData("DESC", "DESC")]
    public void Restrictions_match_by_numeric_value_at_any_clustering_position(string first, string second)
    {
        _db.Create($"CREATE TABLE t (k int, d decimal, e int, f decimal, PRIMARY KEY (k, d, e, f)) WITH CLUSTERING ORDER BY (d {first}, e {second}, f {first})");
        var rows = (from d in Spellings from e in (int[])[1, 2] from f in (string[])["1", "1.0", "2.0"] select (D: d, E: e, F: f)).ToList();
        rows.ForEach(row => _db.Write($"INSERT INTO t (k, d, e, f) VALUES (1, {row.D}, {row.E}, {row.F})"));
        (string Where, Func<decimal, int, decimal, bool> IsIn)[] cases =
        [
            ("d = 1.0", (d, _, _) => d == 1),
            ("d = 0 AND e = 2", (d, e, _) => d == 0 && e == 2),
            ("d = 10.00 AND e = 2 AND f = 1.000", (d, e, f) => d == 10 && e == 2 && f == 1),
            ("d = -1 AND e IN (1, 2) AND f > 1.00", (d, _, f) => d == -1 && f > 1),
            ("d IN (1, 1.0, -1.00) AND e = 1 AND f IN (2, 1)", (d, e, _) => (d == 1 || d == -1) && e == 1),
            ("d >= 1.0 AND d <= 1", (d, _, _) => d == 1),
            ("d > 1.0", (d, _, _) => d > 1),
            ("d < 1.000", (d, _, _) => d < 1),
            ("d = 1 AND e > 1", (d, e, _) => d == 1 && e > 1),
            ("(d, e) > (1.0, 1)", (d, e, _) => d > 1 || (d == 1 && e > 1)),
            ("(d, e) <= (1.0, 1) AND d > -1.00", (d, e, _) => d > -1 && (d < 1 || (d == 1 && e <= 1))),
            ("(d, e, f) >= (0, 2, 1.00) AND (d, e) < (10, 2)", (d, e, f) => (d > 0 || (d == 0 && e > 2) || (d == 0 && e == 2 && f >= 1)) && (d < 10 || (d == 10 && e < 2))),
        ];
        foreach (var (where, isIn) in cases)
        {
            var all = _db.Read("SELECT d, e, f FROM t WHERE k = 1");
            Assert.Equal(rows.Count, all.Count);
            var expected = all.Where(row => isIn(Number(row, 0), (int)Number(row, 1), Number(row, 2))).ToList();
            Assert.NotEmpty(expected);
            Assert.Equal(expected, _db.Read($"SELECT d, e, f FROM t WHERE k = 1 AND {where}"));
            Assert.Equal([$"{expected.Count}"], _db.Read($"SELECT count(*) FROM t WHERE k = 1 AND {where}"));

            _db.Write($"DELETE FROM t WHERE k IN (1, 2) AND {where}");
            Assert.Equal(all.Except(expected), _db.Read("SELECT d, e, f FROM t WHERE k = 1"));
            rows.ForEach(row => _db.Write($"INSERT INTO t (k, d, e, f) VALUES (1, {row.D}, {row.E}, {row.F})"));
        }
    }

    [Fact]
    public void A_column_delete_affects_all_numerically_equal_keys_and_an_update_only_the_exact_key()
    {
        _db.Create("CREATE TABLE t (k int, d decimal, e int, v int, PRIMARY KEY (k, d, e))");
        _db.Write("INSERT INTO t (k, d, e, v) VALUES (1, 1.0, 1, 1)");
        _db.Write("INSERT INTO t (k, d, e, v) VALUES (1, 1.00, 1, 2)");
        _db.Write("INSERT INTO t (k, d, e, v) VALUES (1, 1.00, 2, 3)");
        _db.Write("DELETE v FROM t WHERE k = 1 AND d = 1 AND e = 1");
        Assert.Equal(["1.0|1|null", "1.00|1|null", "1.00|2|3"], _db.Read("SELECT d, e, v FROM t"));
        _db.Write("UPDATE t SET v = 5 WHERE k = 1 AND d = 1.0 AND e = 1");
        Assert.Equal(["1.0|1|5", "1.00|1|null", "1.00|2|3"], _db.Read("SELECT d, e, v FROM t"));
    }

    [Fact]
    public void A_partition_key_matches_only_with_the_same_scale()
    {
        _db.Create("CREATE TABLE t (d decimal PRIMARY KEY, v int)");
        _db.Write("INSERT INTO t (d, v) VALUES (1.0, 1)");
        _db.Write("INSERT INTO t (d, v) VALUES (1.00, 2)");
        Assert.Equal(["1.0|1"], _db.Read("SELECT * FROM t WHERE d = 1.0"));
        Assert.Empty(_db.Read("SELECT * FROM t WHERE d = 1"));
    }

    [Fact]
    public void Elements_match_by_numeric_value_and_keep_their_stored_key()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, m map<decimal, int>, z set<decimal>, l list<decimal>, n set<frozen<list<decimal>>>)");
        _db.Write("INSERT INTO t (k, m, z, l, n) VALUES (1, {1.0: 1, 2.0: 2}, {1.0, 2.0, 2.00}, [1.0, 2, 1], {[1.0, 2]})");
        Assert.Equal(["{1.0:1,2.0:2}|{1.0,2.0}|[1.0,2,1]|{[1.0,2]}"], _db.Read("SELECT m, z, l, n FROM t"));
        _db.Write("UPDATE t SET m[1] = 5, m = m + {2.00: 6, 3: 3}, z = z - {1}, l = l - [1.00], n = n + {[1, 2.0]} WHERE k IN (1, 2)");
        Assert.Equal(["{1.0:5,2.0:6,3:3}|{2.0}|[2]|{[1.0,2]}"], _db.Read("SELECT m, z, l, n FROM t WHERE k = 1"));
        _db.Write("DELETE m[1.000], z[2] FROM t WHERE k = 1");
        Assert.Equal(["{2.0:6,3:3}|null"], _db.Read("SELECT m, z FROM t WHERE k = 1"));
        _db.Write("UPDATE t SET m = {2: 7} WHERE k = 1");
        Assert.Equal(["{2:7}"], _db.Read("SELECT m FROM t WHERE k = 1"));
    }

    [Theory]
    [InlineData("d = 100.00", true)]
    [InlineData("d >= 100.00", true)]
    [InlineData("d != 1E+2", false)]
    [InlineData("d < 100.00", false)]
    [InlineData("d > 1E+2", false)]
    [InlineData("d IN (5, 100.0)", true)]
    [InlineData("m[1.00] = 2.00", true)]
    [InlineData("z = {1.00}", true)]
    [InlineData("f = [1.00, 2]", true)]
    [InlineData("f > [1]", true)]
    public void Conditions_compare_numbers(string condition, bool holds)
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, v int, d decimal, m map<decimal, decimal>, z set<decimal>, f frozen<list<decimal>>)");
        _db.Write("INSERT INTO t (k, d, m, z, f) VALUES (1, 100, {1: 2}, {1}, [1.0, 2.0])");
        Assert.Equal(holds, _db.WriteIf($"UPDATE t SET v = 1 WHERE k = 1 IF {condition}") is null);
    }

    [Fact]
    public void A_condition_applies_only_to_the_row_with_the_exact_key()
    {
        _db.Create("CREATE TABLE t (k int, d decimal, v int, PRIMARY KEY (k, d))");
        _db.Write("INSERT INTO t (k, d, v) VALUES (1, 1.0, 1)");
        _db.Write("INSERT INTO t (k, d, v) VALUES (1, 1.00, 1)");
        Assert.NotNull(_db.WriteIf("DELETE FROM t WHERE k = 1 AND d = 1 IF EXISTS"));
        Assert.Null(_db.WriteIf("DELETE FROM t WHERE k = 1 AND d = 1.0 IF v = 1"));
        Assert.Equal(["1.00"], _db.Read("SELECT d FROM t"));
    }

    private static decimal Number(string row, int column) => decimal.Parse(row.Split('|')[column], NumberStyles.Float, CultureInfo.InvariantCulture);
}
