using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>Tests counter updates and reads. Apache Cassandra's recorded answers are in <c>tests/Coterie.Answers</c>.</summary>
public sealed class CounterTests
{
    private readonly Database _db = new();

    public CounterTests()
    {
        _db.Create("CREATE TABLE c (k int, r int, n counter, m counter, s counter static, PRIMARY KEY (k, r))");
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, v int)");
    }

    [Fact]
    public void Increments_add_up()
    {
        _db.Write("UPDATE c SET n = n + 5, m -= ? WHERE k = 1 AND r = 1", 3L);
        _db.Write("UPDATE c SET n += 1, n -= 10 WHERE k = 1 AND r IN (1, 2)");
        _db.Write("UPDATE c SET s += 7 WHERE k = 1");
        Assert.Equal(["1|1|7|-3|-4", "1|2|7|null|-9"], _db.Read("SELECT k, r, s, m, n FROM c WHERE k = 1"));
        Assert.Equal(["-13|-9"], _db.Read("SELECT sum(n), min(n) FROM c WHERE k = 1"));
    }

    [Fact]
    public void Statements_of_a_batch_add_up()
    {
        _db.Write("BEGIN COUNTER BATCH UPDATE c SET n += 1 WHERE k = 1 AND r = 1; UPDATE c SET n += 1 WHERE k = 1 AND r = 1; UPDATE c SET n += 1, m += 4 WHERE k = 1 AND r = 1; APPLY BATCH");
        Assert.Equal(["3|4"], _db.Read("SELECT n, m FROM c WHERE k = 1 AND r = 1"));
    }

    [Fact]
    public void A_deleted_counter_restarts_from_zero()
    {
        _db.Write("UPDATE c SET n += 5, m += 5 WHERE k = 1 AND r = 1");
        _db.Write("DELETE n FROM c WHERE k = 1 AND r = 1");
        Assert.Equal(["null|5"], _db.Read("SELECT n, m FROM c WHERE k = 1 AND r = 1"));
        _db.Write("UPDATE c SET n += 1 WHERE k = 1 AND r = 1");
        Assert.Equal(["1|5"], _db.Read("SELECT n, m FROM c WHERE k = 1 AND r = 1"));
        _db.Write("DELETE FROM c WHERE k = 1");
        Assert.Empty(_db.Read("SELECT n, m FROM c WHERE k = 1"));
        _db.Write("UPDATE c SET m += 2 WHERE k = 1 AND r = 1");
        Assert.Equal(["null|2"], _db.Read("SELECT n, m FROM c WHERE k = 1 AND r = 1"));
    }

    [Fact]
    public void An_unset_increment_writes_nothing_and_a_null_one_is_refused()
    {
        Assert.Equal(0, _db.Write("UPDATE c SET n += ? WHERE k = 1 AND r = 1", Unset.Value));
        Assert.Throws<CqlInvalidException>(() => _db.Write("UPDATE c SET n += ? WHERE k = 1 AND r = 1", [null]));
    }

    [Fact]
    public void Counter_filters_are_not_pushed_down_to_replicas()
    {
        _db.Write("UPDATE c SET n += 5 WHERE k = 1 AND r = 1");
        var plan = _db.Compile<SelectPlan>("SELECT n FROM c WHERE n = 5 ALLOW FILTERING");
        Assert.Empty(Assert.Single(plan.Reads(Values.Bind(), 0)).Filters);
        Assert.Equal(["5"], _db.Read("SELECT n FROM c WHERE k = 1 AND n > 4 ALLOW FILTERING"));
        Assert.Empty(_db.Read("SELECT n FROM c WHERE k = 1 AND n > 5 ALLOW FILTERING"));
    }

    [Theory]
    [InlineData("BEGIN BATCH UPDATE c SET n += 1 WHERE k = 1 AND r = 1; APPLY BATCH", "logged")]
    [InlineData("BEGIN UNLOGGED BATCH UPDATE c SET n += 1 WHERE k = 1 AND r = 1; UPDATE t SET v = 1 WHERE k = 1; APPLY BATCH", "same batch")]
    [InlineData("BEGIN COUNTER BATCH USING TIMESTAMP 1 UPDATE c SET n += 1 WHERE k = 1 AND r = 1; APPLY BATCH", "timestamp")]
    [InlineData("UPDATE c USING TTL 5 SET n += 1 WHERE k = 1 AND r = 1", "TTL")]
    [InlineData("DELETE FROM c USING TIMESTAMP 5 WHERE k = 1", "timestamp")]
    [InlineData("UPDATE c SET n = 1 WHERE k = 1 AND r = 1", "incremented")]
    [InlineData("UPDATE c SET n -= -9223372036854775808 WHERE k = 1 AND r = 1", "overflows")]
    public void Invalid_counter_statements_are_refused(string text, string named) =>
        Assert.Contains(named, Assert.Throws<CqlInvalidException>(() => _db.Write(text)).Message, StringComparison.Ordinal);
}
