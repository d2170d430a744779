using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

/// <summary>Row histories that the checker must reject, and valid ones that it must accept.</summary>
[Quick]
public sealed class RowHistoryTests
{
    private static readonly RowKey Row = new(1, 2);

    private readonly RowHistory _history = new();

    [Fact]
    public void A_value_read_after_its_acknowledged_deletion_is_a_resurrection()
    {
        Insert("a", timestamp: 10, begun: 0, ended: 5);
        Delete(timestamp: 20, begun: 10, ended: 15);
        _history.Observe(Row, "a", 20, 25);
        Assert.Contains("brings back what deletion", _history.Check(RegisterRule.Begin), StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_a_deletion_with_a_lower_timestamp_could_not_touch_may_be_read()
    {
        Insert("a", timestamp: 30, begun: 0, ended: 5);
        Delete(timestamp: 20, begun: 10, ended: 15);
        _history.Observe(Row, "a", 20, 25);
        Assert.Null(_history.Check(RegisterRule.Begin));
    }

    [Fact]
    public void A_value_may_be_read_while_its_deletion_is_under_way_or_unknown()
    {
        Insert("a", timestamp: 10, begun: 0, ended: 5);
        Delete(timestamp: 20, begun: 10, ended: null);
        _history.Observe(Row, "a", 20, 25);
        Assert.Null(_history.Check(RegisterRule.Begin));
    }

    [Fact]
    public void An_acknowledged_insert_that_is_not_read_is_missed()
    {
        Insert("a", timestamp: 10, begun: 0, ended: 5);
        _history.Observe(Row, null, 20, 25);
        Assert.Contains("misses insert of a", _history.Check(RegisterRule.Begin), StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_once_read_must_stay_visible_except_under_the_recency_rule()
    {
        Insert("a", timestamp: 10, begun: 0, ended: null);
        _history.Observe(Row, "a", 20, 25);
        _history.Observe(Row, null, 30, 35);
        Assert.Contains("misses insert of a", _history.Check(RegisterRule.Begin), StringComparison.Ordinal);
        Assert.Null(_history.Check(RegisterRule.Recency));
    }

    [Fact]
    public void A_value_never_written_to_that_row_is_found()
    {
        Insert("a", timestamp: 10, begun: 0, ended: 5);
        _history.Observe(new RowKey(1, 3), "a", 20, 25);
        Assert.Contains("nobody had written there", _history.Check(RegisterRule.Begin), StringComparison.Ordinal);
    }

    private void Insert(string value, long timestamp, long begun, long? ended) => _history.Begin(value, timestamp, begun, [Row]).Acknowledged = ended;

    private void Delete(long timestamp, long begun, long? ended) => _history.Begin(null, timestamp, begun, [Row]).Acknowledged = ended;
}
