using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>A batch without timestamps has the effect of its statements, one after the other.</summary>
public sealed class BatchOrderTests
{
    private const string Table =
        "CREATE TABLE t (p int, c int, v int, w int, s int STATIC, l list<int>, m map<int, int>, e set<int>, PRIMARY KEY (p, c))";

    private const string Select = "SELECT p, c, v, w, s, l, m, e, ttl(v) FROM t WHERE p IN (0, 1)";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_batch_equals_its_statements_in_turn(bool isConditional)
    {
        for (var seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            var (batched, single) = (new Database(), new Database());
            batched.Create(Table);
            single.Create(Table);
            for (var round = 0; round < 3; round++)
            {
                var statements = Enumerable.Range(0, random.Next(2, 9)).Select(_ => Statement(random, isConditional ? 1 : 2)).ToList();
                statements.Add($"INSERT INTO t (p, c) VALUES (0, {100 + round})");
                var batch = $"BEGIN BATCH {string.Join("; ", statements)}{(isConditional ? " IF NOT EXISTS" : "")}; APPLY BATCH";
                statements.ForEach(statement => single.Write(statement));
                if (isConditional)
                {
                    Assert.Null(batched.WriteIf(batch));
                }
                else
                {
                    batched.Write(batch);
                }

                Assert.True(single.Read(Select).SequenceEqual(batched.Read(Select)), $"seed {seed}: {batch}");
            }
        }
    }

    [Fact]
    public void Cells_have_the_timestamp_of_the_batch()
    {
        var db = new Database { NextTimestamp = 500 };
        db.Create(Table);
        db.Write("BEGIN BATCH INSERT INTO t (p, c, v) VALUES (0, 1, 1); DELETE FROM t WHERE p = 0 AND c > 1; "
            + "INSERT INTO t (p, c, v) VALUES (0, 2, 2); APPLY BATCH");

        Assert.Equal(["500", "500"], db.Read("SELECT writetime(v) FROM t"));
    }

    [Theory]
    [InlineData("USING TIMESTAMP 7 DELETE FROM t WHERE p = 0; INSERT INTO t (p, c) VALUES (0, 1)")]
    [InlineData("DELETE FROM t USING TIMESTAMP 7 WHERE p = 0; INSERT INTO t (p, c) VALUES (0, 1) USING TIMESTAMP 7")]
    public void Given_timestamps_decide_instead(string statements)
    {
        var db = new Database();
        db.Create(Table);
        db.Write($"BEGIN BATCH {statements}; APPLY BATCH");

        Assert.Empty(db.Read(Select));
    }

    private static string Statement(Random random, int partitions)
    {
        var (p, c, n) = (random.Next(partitions), random.Next(3), random.Next(4));
        var row = $"WHERE p = {p} AND c = {c}";
        string[] statements =
        [
            $"INSERT INTO t (p, c, v, l, m) VALUES ({p}, {c}, {n}, [{n}], {{{n}: {c}}})",
            $"INSERT INTO t (p, c, v, w) VALUES ({p}, {c}, {n}, null) USING TTL {100 + n}",
            $"UPDATE t SET v = {n}, w = {c} {row}",
            $"UPDATE t SET v = null {row}",
            $"UPDATE t SET s = {n} WHERE p = {p}",
            $"UPDATE t SET l = l + [{n}, 9] {row}",
            $"UPDATE t SET l = [{n}] + l {row}",
            $"UPDATE t SET l = [], e = {{{n}}} {row}",
            $"UPDATE t SET m[{n}] = {random.Next(4)} {row}",
            $"UPDATE t SET e = e + {{{n}}} {row}",
            $"UPDATE t SET e = e - {{{n}}} {row}",
            $"DELETE m[{n}], w FROM t {row}",
            $"DELETE l, e FROM t {row}",
            $"DELETE FROM t {row}",
            $"DELETE FROM t WHERE p = {p} AND c >= {c} AND c < {c + 1 + n}",
            $"DELETE FROM t WHERE p = {p}",
        ];
        return statements[random.Next(statements.Length)];
    }
}
