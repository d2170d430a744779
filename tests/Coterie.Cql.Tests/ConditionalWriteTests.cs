using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;

namespace Coterie.Cql.Tests;

/// <summary>Tests how conditions are evaluated against given rows. Reading and locking those rows is tested with the leaders.</summary>
public sealed class ConditionalWriteTests
{
    private readonly Database _db = new();

    public ConditionalWriteTests() =>
        _db.Create("CREATE TABLE t (k int, c int, s int static, v int, l list<int>, m map<text, int>, z set<int>, PRIMARY KEY (k, c))");

    [Fact]
    public void Insert_if_not_exists_applies_only_once()
    {
        Assert.Null(_db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 5) IF NOT EXISTS"));
        Assert.Equal(["false|1|1|null|null|null|5|null"], _db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 6) IF NOT EXISTS"));
        Assert.Equal(["5"], _db.Read("SELECT v FROM t WHERE k = 1"));
    }

    [Fact]
    public void An_expired_or_deleted_row_does_not_exist()
    {
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 5) USING TTL 10");
        Assert.NotNull(_db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 6) IF NOT EXISTS"));
        _db.NowSeconds += 11;
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF EXISTS"));
        Assert.Null(_db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 6) IF NOT EXISTS"));
        _db.Write("DELETE FROM t WHERE k = 1");
        Assert.Equal([], _db.WriteIf("DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS"));
    }

    [Fact]
    public void A_static_row_can_exist_alone_and_does_not_count_as_a_regular_row()
    {
        Assert.Null(_db.WriteIf("INSERT INTO t (k, s) VALUES (1, 3) IF NOT EXISTS"));
        Assert.NotNull(_db.WriteIf("INSERT INTO t (k, s) VALUES (1, 3) IF NOT EXISTS"));
        Assert.Equal(["false|3"], _db.WriteIf("UPDATE t SET s = 5 WHERE k = 1 IF s = 4"));
        Assert.Null(_db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 1) IF NOT EXISTS"));
        Assert.Null(_db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF s = 3 AND v = 1"));
        Assert.Equal(["3|2"], _db.Read("SELECT s, v FROM t WHERE k = 1"));
    }

    [Fact]
    public void A_missing_value_equals_null_and_differs_from_any_value()
    {
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = 5"));
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v < 5"));
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l != []"));
        Assert.Null(_db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v != 5 AND l = [] AND m = null AND m['x'] = null AND v IN (7, null)"));
        Assert.Equal(["false|1"], _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = null"));
    }

    [Fact]
    public void A_failed_static_condition_returns_its_columns_if_the_partition_exists()
    {
        Assert.Equal([], _db.WriteIf("UPDATE t SET s = 2 WHERE k = 1 IF s = 3"));
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 5, 1)");
        Assert.Equal(["false|null"], _db.WriteIf("UPDATE t SET s = 2 WHERE k = 1 IF s = 3"));
        Assert.Equal(["false|null"], _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 9 IF s = 3"));
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 9 IF v = 3 AND s = 3"));
        Assert.Equal(["false|1|5|null|null|null|null|null"], _db.WriteIf("DELETE s FROM t WHERE k = 1 IF EXISTS"));
    }

    [Fact]
    public void A_failed_condition_returns_only_columns_that_the_write_or_its_conditions_need()
    {
        _db.Write("INSERT INTO t (k, c, s, v) VALUES (1, 1, 5, 6)");
        Assert.Equal(["false|1|1|null|null|null|6|null"], _db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 7) IF NOT EXISTS"));
        Assert.Equal(["false|1|1|5|null|null|6|null"], _db.WriteIf("INSERT INTO t (k, c, s) VALUES (1, 1, 7) IF NOT EXISTS"));
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 2 IF EXISTS"));
        Assert.Equal(["false|1|null|5|null|null|null|null"], _db.WriteIf("UPDATE t SET v = 1, s = 1 WHERE k = 1 AND c = 2 IF EXISTS"));
        Assert.Equal(["false|6|5"], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF s = 1 AND v = 2"));
    }

    [Fact]
    public void In_a_leader_based_keyspace_a_failed_condition_returns_all_current_values_in_condition_order()
    {
        _db.IsLeaderBased = true;
        _db.Write("INSERT INTO t (k, c, s, v) VALUES (1, 1, 5, 6)");
        Assert.Equal(["false|1|1|5|null|null|6|null"], _db.WriteIf("INSERT INTO t (k, c, v) VALUES (1, 1, 7) IF NOT EXISTS"));
        Assert.Equal(["false|5|6"], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF s = 1 AND v = 2"));
        Assert.Null(_db.WriteIf("BEGIN BATCH UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF EXISTS; UPDATE t SET z = {1} WHERE k = 1 AND c = 1 IF v = 6; APPLY BATCH"));
    }

    [Theory]
    [InlineData("UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF EXISTS; UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF v = 6")]
    [InlineData("INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF EXISTS")]
    [InlineData("UPDATE t SET s = 7 WHERE k = 1 IF EXISTS; UPDATE t SET v = 7 WHERE k = 1 AND c = 1 IF s = 1 AND v = 3")]
    public void Conditions_of_several_kinds_on_one_row_are_refused(string statements) =>
        Assert.Contains("Cannot mix", Assert.Throws<CqlInvalidException>(() => _db.WriteIf($"BEGIN BATCH {statements}; APPLY BATCH")).Message, StringComparison.Ordinal);

    [Fact]
    public void Range_and_partition_deletes_spare_rows_that_the_batch_writes_later()
    {
        _db.Create("CREATE TABLE p (k int PRIMARY KEY, v int, w int)");
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 1)");
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 2, 1)");
        Assert.Null(_db.WriteIf("BEGIN BATCH DELETE FROM t WHERE k = 1; UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = 1; APPLY BATCH"));
        Assert.Equal(["1|2"], _db.Read("SELECT c, v FROM t"));
        Assert.Null(_db.WriteIf("BEGIN BATCH DELETE FROM t WHERE k = 1 AND c > 0; INSERT INTO t (k, c, v) VALUES (1, 5, 5) IF NOT EXISTS; APPLY BATCH"));
        Assert.Equal(["5|5"], _db.Read("SELECT c, v FROM t"));

        _db.Write("INSERT INTO p (k, v, w) VALUES (1, 1, 1)");
        Assert.Null(_db.WriteIf("BEGIN BATCH DELETE FROM p WHERE k = 1 IF v = 1; INSERT INTO p (k, v) VALUES (1, 9); APPLY BATCH"));
        Assert.Equal(["9|null"], _db.Read("SELECT v, w FROM p"));
    }

    [Fact]
    public void A_conditional_batch_ignores_the_timestamps_of_its_statements()
    {
        Assert.Null(_db.WriteIf("BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 1, 1) IF NOT EXISTS; UPDATE t USING TIMESTAMP 9000000000000000 SET v = 2 WHERE k = 1 AND c = 2; APPLY BATCH"));
        _db.Write("UPDATE t SET v = 3 WHERE k = 1 AND c = 2");
        Assert.Equal(["1", "3"], _db.Read("SELECT v FROM t"));
    }

    [Fact]
    public void Contains_conditions_search_collections()
    {
        _db.Write("INSERT INTO t (k, c, v, l, m, z) VALUES (1, 1, 0, [10, 20], {'a': 1}, {3, 4})");
        Assert.Null(_db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l CONTAINS 20 AND m CONTAINS 1 AND m CONTAINS KEY 'a' AND z CONTAINS ?", 4));
        Assert.Equal(["false|{3,4}"], _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF z CONTAINS 5"));
        Assert.Equal([], _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 2 IF m CONTAINS KEY 'a'"));
        Assert.Throws<CqlInvalidException>(() => _db.WriteIf("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF m CONTAINS null"));
        Assert.Throws<CqlInvalidException>(() => _db.Compile("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v CONTAINS 5"));
        Assert.Throws<CqlInvalidException>(() => _db.Compile("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF z CONTAINS KEY 5"));
    }

    [Fact]
    public void A_batch_with_a_failed_static_condition_returns_the_first_row()
    {
        const string Batch = "BEGIN BATCH UPDATE t SET v = 2 WHERE k = 1 AND c = 9; UPDATE t SET s = 13 WHERE k = 1 IF s = 11; APPLY BATCH";
        _db.Write("INSERT INTO t (k, s) VALUES (1, 10)");
        Assert.Equal(["false|1|null|10"], _db.WriteIf(Batch));
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 5, 1)");
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 9, 1)");
        Assert.Equal(["false|1|5|10"], _db.WriteIf(Batch));
    }

    [Fact]
    public void A_static_column_can_be_written_under_a_condition_on_a_row()
    {
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 1)");
        Assert.Equal(["false|1"], _db.WriteIf("UPDATE t SET s = 5 WHERE k = 1 AND c = 1 IF v = 2"));
        Assert.Null(_db.WriteIf("UPDATE t SET s = 5 WHERE k = 1 AND c = 1 IF v = 1"));
        Assert.Null(_db.WriteIf("UPDATE t SET s = 6 WHERE k = 1 AND c = 7 IF v = null"));
        Assert.Equal(["1|6"], _db.Read("SELECT c, s FROM t"));
    }

    [Fact]
    public void An_IN_condition_matches_null_and_skips_unset_values()
    {
        const string Update = "UPDATE t SET z = {1} WHERE k = 1 AND c = 1 IF v IN ";
        byte[] justNull = [0, 0, 0, 1, 0xFF, 0xFF, 0xFF, 0xFF];
        _db.Write("INSERT INTO t (k, c) VALUES (1, 1)");
        Assert.Equal(["false|null"], _db.WriteIf(Update + "?", new[] { 5 }));
        Assert.Null(_db.WriteIf(Update + "?", justNull));
        Assert.Null(_db.WriteIf(Update + "(?, ?)", Unset.Value, null));
        _db.Write("UPDATE t SET v = 3 WHERE k = 1 AND c = 1");
        Assert.Equal(["false|3"], _db.WriteIf(Update + "?", justNull));
        Assert.Equal(["false|3"], _db.WriteIf(Update + "(?)", Unset.Value));
        Assert.Throws<CqlInvalidException>(() => _db.WriteIf(Update + "?", new byte[] { 0, 0, 0, 1, 0, 0, 0, 1, 5 }));
    }

    [Fact]
    public void A_null_list_is_neither_less_nor_greater()
    {
        _db.Write("INSERT INTO t (k, c) VALUES (1, 1)");
        Assert.Equal(["false|null"], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l < [1]"));
        Assert.Equal(["false|null"], _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l >= [1]"));
        Assert.Throws<CqlInvalidException>(() => _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l < []"));
    }

    [Fact]
    public void Conditions_accept_bound_values_keys_and_indexes()
    {
        const string Update = "UPDATE t SET v = ? WHERE k = ? AND c = ? IF m[?] = ? AND l[?] > ? AND z = ? AND v IN ?";
        _db.Write("INSERT INTO t (k, c, v, m, l, z) VALUES (1, 1, 1, {'a': 1, 'b': 2}, [10, 20], {3, 4})");
        Assert.NotNull(_db.WriteIf(Update, 2, 1, 1, "b", 1, 1, 15, new[] { 4, 3 }, new[] { 0, 1 }));
        Assert.Null(_db.WriteIf(Update, 2, 1, 1, "b", 2, 1, 15, new[] { 4, 3 }, new[] { 0, 1 }));
        Assert.Equal(["2"], _db.Read("SELECT v FROM t WHERE k = 1"));
    }

    [Fact]
    public void The_read_for_the_condition_also_serves_list_operations()
    {
        _db.Write("INSERT INTO t (k, c, v, l) VALUES (1, 1, 1, [1, 2, 3])");
        Assert.Null(_db.WriteIf("UPDATE t SET l = l - [2] WHERE k = 1 AND c = 1 IF v = 1"));
        Assert.Null(_db.WriteIf("BEGIN BATCH UPDATE t SET l[0] = 9 WHERE k = 1 AND c = 1; INSERT INTO t (k, c) VALUES (1, 2) IF NOT EXISTS; APPLY BATCH"));
        Assert.Equal(["1|[9,3]", "2|null"], _db.Read("SELECT c, l FROM t WHERE k = 1"));
    }

    [Fact]
    public void A_batch_applies_if_all_conditions_hold_and_otherwise_returns_all_tested_rows()
    {
        const string Batch = "BEGIN BATCH UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = 1; DELETE FROM t WHERE k = 1 AND c = 2 IF v = ?; "
            + "INSERT INTO t (k, c, v) VALUES (1, 3, ?); APPLY BATCH";
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 1)");
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 2, 5)");
        Assert.Equal(["false|1|1|1", "false|1|2|5"], _db.WriteIf(Batch, 6, 3));
        Assert.Null(_db.WriteIf(Batch, 5, 3));
        Assert.Equal(["1|2", "3|3"], _db.Read("SELECT c, v FROM t WHERE k = 1"));
    }

    [Fact]
    public void A_failed_batch_omits_rows_without_a_condition()
    {
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 1)");
        _db.Write("INSERT INTO t (k, c, v, l) VALUES (1, 2, 2, [1, 2])");
        Assert.Equal(
            ["false|1|1|1"],
            _db.WriteIf("BEGIN BATCH UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = 5; UPDATE t SET l = l - [1] WHERE k = 1 AND c = 2; APPLY BATCH"));
    }

    [Fact]
    public void A_failed_batch_with_an_existence_condition_returns_all_columns()
    {
        _db.Write("INSERT INTO t (k, c, v) VALUES (1, 1, 1)");
        Assert.Equal(
            ["false|1|1|null|null|null|1|null"],
            _db.WriteIf("BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 1, 9) IF NOT EXISTS; UPDATE t SET v = 2 WHERE k = 1 AND c = 2 IF v = 1; APPLY BATCH"));
    }

    [Theory]
    [InlineData("BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; INSERT INTO t (k, c) VALUES (2, 1); APPLY BATCH", "multiple partitions")]
    [InlineData("BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; DELETE FROM t WHERE k IN (1, 2); APPLY BATCH", "multiple partitions")]
    [InlineData("BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; INSERT INTO u (k, v) VALUES (1, 1); APPLY BATCH", "multiple tables")]
    [InlineData("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v > null", "Invalid comparison with null")]
    [InlineData("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF m[null] = 1", "Invalid null value for the element access of m")]
    public void Invalid_conditional_writes_are_refused_at_execution(string text, string message)
    {
        _db.Create("CREATE TABLE u (k int PRIMARY KEY, v int)");
        Assert.Contains(message, Assert.Throws<CqlInvalidException>(() => _db.WriteIf(text)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_wrong_value_is_an_error_whatever_the_other_conditions_say()
    {
        Assert.Throws<CqlInvalidException>(() => _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = 99 AND v > ?", [null]));
        Assert.Throws<CqlInvalidException>(() => _db.WriteIf("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v IN ?", [null]));
    }

    [Theory]
    [InlineData("INSERT INTO t (k, c) VALUES (1, 1) IF EXISTS", "INSERT can have no other condition")]
    [InlineData("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF NOT EXISTS", "only INSERT can have IF NOT EXISTS")]
    [InlineData("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v", "operator expected")]
    [InlineData("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v IN 5", "list in parentheses or bind marker expected")]
    [InlineData("DELETE FROM t WHERE k = 1 AND c = 1 IF v = 1 OR v = 2", "OR")]
    public void A_malformed_condition_is_a_syntax_error(string text, string message) =>
        Assert.Contains(message, Assert.Throws<CqlSyntaxException>(() => _db.Compile(text)).Message, StringComparison.OrdinalIgnoreCase);

    [Fact]
    public void Statements_say_whether_they_are_conditional()
    {
        Assert.False(_db.Compile<ModificationPlan>("INSERT INTO t (k, c) VALUES (1, 1)").IsConditional);
        Assert.True(_db.Compile<ModificationPlan>("INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS").IsConditional);
        Assert.True(_db.Compile<BatchPlan>("BEGIN BATCH DELETE FROM t WHERE k = 1; DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS; APPLY BATCH").IsConditional);
    }
}
