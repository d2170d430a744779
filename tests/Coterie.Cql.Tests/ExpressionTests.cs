using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>Tests expressions. If the argument types are ambiguous, the type that the result is assigned to selects the function overload.</summary>
public sealed class ExpressionTests
{
    private readonly Database _db = new();

    [Theory]
    [InlineData("smallint", "1 + 1", "2")]
    [InlineData("double", "1 / 2", "0.5")]
    [InlineData("int", "1 / 2", "0")]
    [InlineData("decimal", "1 / 3 + 1", "1.33333333333333333333333333333333")]
    [InlineData("varint", "-(3)", "-3")]
    [InlineData("bigint", "abs(-5)", "5")]
    [InlineData("int", "- -5", "5")]
    [InlineData("int", "(5)", "5")]
    [InlineData("int", "cast(1.5 AS int)", "1")]
    [InlineData("text", "cast(1 AS text)", "\"1\"")]
    [InlineData("ascii", "'a' + 'b'", "\"ab\"")]
    [InlineData("date", "'2020-01-07' - 5d", "\"2020-01-02\"")]
    [InlineData("timestamp", "'1970-01-07' - 5d + 1h", "\"1970-01-02 01:00:00.000Z\"")]
    [InlineData("timestamp", "toTimestamp('1970-01-02')", "\"1970-01-02 00:00:00.000Z\"")]
    [InlineData("decimal", "exp(1)", "2.7182818284590452353602874713527")]
    [InlineData("double", "cast(-2.25 AS float) + round(100)", "97.75")]
    [InlineData("list<int>", "[1 + 1, abs(-3)]", "[2, 3]")]
    public void An_expression_is_evaluated_in_the_type_of_its_receiver(string type, string value, string expected)
    {
        _db.Create($"CREATE TABLE t (k int PRIMARY KEY, v {type})");
        _db.Write($"INSERT INTO t (k, v) VALUES (1, {value})");
        Assert.Equal([expected], _db.Read("SELECT toJson(v) FROM t"));
        Assert.Equal(["1"], _db.Read("SELECT k FROM t WHERE k = abs(-1)"));
    }

    [Fact]
    public void A_computed_varint_is_encoded_canonically()
    {
        _db.Create("CREATE TABLE t (k varint PRIMARY KEY)");
        _db.Write("INSERT INTO t (k) VALUES (-(3))");
        Assert.Single(_db.Read("SELECT k FROM t WHERE k = -3"));
    }

    [Fact]
    public void A_marker_has_the_type_that_its_function_needs()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, at timestamp)");
        var markers = _db.Compile("INSERT INTO t (k, at) VALUES (-?, ? + 5d)").Markers;
        Assert.Equal(["arg0(system._negate) int", "arg0(system._add) timestamp"], markers.Select(marker => $"{marker.Name} {marker.Type.CqlName}"));
        _db.Write("INSERT INTO t (k, at) VALUES (-?, ? + 5d)", -7, 0L);
        Assert.Equal(["7|432000000"], _db.Read("SELECT * FROM t"));
    }

    [Theory]
    [InlineData("big % 1.5", "0.5")]
    [InlineData("varint % 1.5", "0")]
    [InlineData("cast(greatest AS double)", "9.223372036854776E18")]
    [InlineData("log(price)", "2.5132511227971428258519031715410")]
    [InlineData("exp(price)", "229808.12486124595475041888608131")]
    [InlineData("log10(price * 0 + 100)", "2")]
    [InlineData("log((decimal) 1.00000000000000000001)", "9.9999999999999999999500000000000E-21")]
    [InlineData("abs(-1)", "1")]
    [InlineData("-(3)", "-3")]
    [InlineData("sum(1)", "1")]
    [InlineData("count('a')", "1")]
    [InlineData("\"abs\"(-2)", "2")]
    [InlineData("floor(clock, 1h)", "\"10:00:00.000000000\"")]
    [InlineData("collection_min(words)", "\"\"")]
    [InlineData("words['x'..]", "null")]
    [InlineData("frozen['x'..]", "[]")]
    [InlineData("cast(at AS bigint)", "5")]
    [InlineData("mask_hash('a')", "\"0xca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb\"")]
    [InlineData("mask_inner('abcd', 1, 1)", "\"a**d\"")]
    public void Selections_compute_as_Cassandra_does(string selected, string expected)
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, big bigint, greatest bigint, varint varint, price decimal, clock time, at timestamp, words set<text>, frozen frozen<set<text>>)");
        _db.Write("INSERT INTO t (k, big, greatest, varint, price, clock, at, words, frozen) VALUES (1, 5000000000, 9223372036854775807, 12345678901234567890, 12.345, '10:20:30', 5, {'', 'a'}, {'a'})");
        Assert.Equal([expected], _db.Read($"SELECT toJson({selected}) FROM t"));
    }

    [Fact]
    public void An_average_does_not_overflow_when_the_sum_does()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, v double)");
        _db.Write("INSERT INTO t (k, v) VALUES (1, 1.5e308)");
        _db.Write("INSERT INTO t (k, v) VALUES (2, 1.5e308)");
        Assert.Equal(["1.5E308"], _db.Read("SELECT toJson(avg(v)) FROM t"));
    }

    [Theory]
    [InlineData("sum(n)")]
    [InlineData("sum(big)")]
    [InlineData("n * 2")]
    [InlineData("n + n")]
    [InlineData("-least")]
    [InlineData("abs(least)")]
    [InlineData("least / -1")]
    [InlineData("exp(n)")]
    [InlineData("CAST(big AS int)")]
    [InlineData("CAST(n AS tinyint)")]
    [InlineData("CAST(real AS bigint)")]
    [InlineData("CAST(real * real AS varint)")]
    [InlineData("collection_sum(many)")]
    public void An_integer_that_overflows_is_an_error(string selected)
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, n int, least int, big bigint, real double, many list<int>)");
        foreach (var key in new[] { 1, 2 })
        {
            _db.Write("INSERT INTO t (k, n, least, big, real, many) "
                + $"VALUES ({key}, {int.MaxValue}, {int.MinValue}, {long.MaxValue}, 1e300, [{int.MaxValue}, 1])");
        }

        Assert.Throws<CqlFunctionException>(() => _db.Read($"SELECT {selected} FROM t"));
        Assert.Equal(["4294967294|2147483647"], _db.Read("SELECT toJson(sum(CAST(n AS bigint))), toJson(avg(n)) FROM t"));
    }

    [Fact]
    public void An_average_of_decimals_is_rounded_once()
    {
        _db.Create("CREATE TABLE t (k int, n int, v decimal, PRIMARY KEY (k, n))");
        for (var row = 0; row < 1_000; row++)
        {
            _db.Write($"INSERT INTO t (k, n, v) VALUES (1, {row}, {(row < 500 ? "1.00" : "3.00")})");
        }

        Assert.Equal(["2.00"], _db.Read("SELECT toJson(avg(v)) FROM t"));
    }

    [Fact]
    public void A_constant_TTL_that_the_table_forbids_is_refused_when_the_statement_is_prepared()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY) WITH max_ttl = 60");
        Assert.Throws<CqlInvalidException>(() => _db.Compile<Plans.Plan>("INSERT INTO t (k) VALUES (?) USING TTL 61"));
    }

    [Fact]
    public void Parts_of_collections_have_write_times()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, m map<text, int>, f frozen<map<text, int>>)");
        _db.NextTimestamp = 1000;
        _db.Write("INSERT INTO t (k, m, f) VALUES (1, {'a': 1, 'b': 2, 'c': 3}, {'a': 1})");
        _db.Write("UPDATE t SET m['b'] = 5 WHERE k = 1");
        Assert.Equal(["[1001, 1000]|1001|null|1000|null"], _db.Read("SELECT toJson(writetime(m['b'..])), maxwritetime(m[..'b']), writetime(m['x'..]), writetime(f['a'..]), writetime(f['x'..]) FROM t"));
    }

    [Fact]
    public void Writetime_takes_only_columns_and_a_no_op_cast_keeps_the_column_name()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, v int)");
        Assert.Throws<CqlSyntaxException>(() => _db.Compile("SELECT writetime(abs(v)) FROM t"));
        Assert.Equal(["v", "system.abs(v)"], _db.Compile<Plans.SelectPlan>("SELECT cast(v AS int), abs(v) FROM t").Columns.Select(static column => column.Name));
    }

    [Fact]
    public void Vectors_hold_any_type()
    {
        _db.Create("CREATE TABLE t (k vector<text, 2> PRIMARY KEY, v vector<frozen<set<int>>, 2>, w vector<vector<int, 2>, 1>)");
        _db.Write("INSERT INTO t (k, v, w) VALUES (['a', ''], [{2, 1}, {}], [[1 + 1, 3]])");
        Assert.Equal(["[\"a\", \"\"]|[[1, 2], []]|[[2, 3]]"], _db.Read("SELECT toJson(k), toJson(v), toJson(w) FROM t WHERE k = ['a', '']"));
        Assert.Throws<CqlInvalidException>(() => _db.Compile("INSERT INTO t (k) VALUES (['a'])"));
        Assert.Throws<CqlInvalidException>(() => _db.Compile("INSERT INTO t (k) VALUES (['a', null])"));
    }

    [Fact]
    public void A_long_operator_chain_is_evaluated_and_an_excessive_one_is_refused()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, v bigint)");
        _db.Write($"INSERT INTO t (k, v) VALUES (1, {string.Join(" + ", Enumerable.Repeat("1", 1000))})");
        Assert.Equal(["1000"], _db.Read("SELECT v FROM t"));
        Assert.Throws<CqlSyntaxException>(() => _db.Compile($"INSERT INTO t (k, v) VALUES (1, {string.Join(" + ", Enumerable.Repeat("1", 100_000))})"));
        Assert.Throws<CqlSyntaxException>(() => _db.Compile($"SELECT {string.Join(" * ", Enumerable.Repeat("v", 100_000))} FROM t"));
    }
}
