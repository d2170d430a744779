using System.Buffers.Binary;
using System.Text;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>Runs one paged SELECT and records in the history both the rows that it returns and those that it skips.</summary>
internal sealed class RowScan(Simulation simulation, RowWorkloadOptions options, RowHistory history, string table)
{
    public const int Groups = 3;

    private readonly HashSet<RowKey> _seen = [];
    private readonly List<RowKey> _order = [];

    /// <summary>The partition to scan, or null for the whole table.</summary>
    public int? Partition { get; init; }

    /// <summary>The group for which the whole table is searched, or null for all rows.</summary>
    public int? Group { get; init; }

    public bool IsReverse { get; init; }

    /// <summary>The LIMIT of the statement, or 0 for none.</summary>
    public int Limit { get; init; }

    /// <summary>The number of rows per page, or 0 for no paging.</summary>
    public int PageSize { get; init; }

    /// <summary>A violation that is independent of the history, such as a duplicate or misordered row. Null if there is none.</summary>
    public string? Wrong { get; private set; }

    private string Statement => $"SELECT p, c, v FROM {table}"
        + (Partition is { } partition ? $" WHERE p = {partition}{(IsReverse ? " ORDER BY c DESC" : "")}" : "")
        + (Group is { } group ? $" WHERE g = {group} ALLOW FILTERING" : "")
        + (Limit > 0 ? $" LIMIT {Limit}" : "");

    public static int GroupOf(string value) => value[^1] % Groups;

    /// <summary>Fetches pages until the last one or a failure, and returns the last answer.</summary>
    public async Task<CqlAnswer> RunAsync(CqlClient connection, ushort consistency)
    {
        var begun = simulation.NowTicks;
        byte[]? state = null;
        while (true)
        {
            var invoked = simulation.NowTicks;
            var answer = await connection.QueryAsync(
                new CqlRequest(Statement, consistency) { PageSize = PageSize, PagingState = state }, options.RequestTimeout);
            if (answer.Outcome != CqlOutcome.Ok)
            {
                return answer;
            }

            Take(answer, invoked, begun);
            state = answer.PagingState;
            if (state is null || Wrong is not null)
            {
                return answer;
            }
        }
    }

    private void Take(CqlAnswer page, long invoked, long begun)
    {
        var before = _order.Count == 0 ? (RowKey?)null : _order[^1];
        if (PageSize > 0 && page.Rows.Count > PageSize)
        {
            Wrong = $"a page of {page.Rows.Count} rows where {PageSize} were asked for: {Statement}";
        }

        foreach (var row in page.Rows)
        {
            var key = new RowKey(BinaryPrimitives.ReadInt32BigEndian(row[0]), BinaryPrimitives.ReadInt32BigEndian(row[1]));
            Wrong ??= WrongPlace(key);
            _seen.Add(key);
            _order.Add(key);
            var value = Encoding.UTF8.GetString(row[2] ?? []);
            Wrong ??= IsPassedOver(value) ? $"{key} has {value}, which is of another group: {Statement}" : null;
            history.Observe(key, value, invoked, simulation.NowTicks);
        }

        if (Limit > 0 && _order.Count > Limit)
        {
            Wrong ??= $"{_order.Count} rows: {Statement}";
        }

        var isEnd = page.PagingState is null;
        if (Partition is not null)
        {
            PassOver(before, isEnd && (Limit == 0 || _order.Count < Limit) ? null : _order.Count > 0 ? _order[^1] : before, invoked);
        }
        else if (isEnd)
        {
            PassOverTable(begun);
        }
    }

    private bool IsPassedOver(string value) => Group is { } group && GroupOf(value) != group;

    private string? WrongPlace(RowKey key)
    {
        if (_seen.Contains(key))
        {
            return $"{key} came twice: {Statement}";
        }

        if (_order.Count == 0)
        {
            return null;
        }

        var last = _order[^1];
        var isOutOfOrder = key.Partition == last.Partition
            ? (IsReverse ? key.Row > last.Row : key.Row < last.Row)
            : _order.Exists(earlier => earlier.Partition == key.Partition);
        return isOutOfOrder ? $"{key} came after {last}: {Statement}" : null;
    }

    /// <summary>Records as absent the rows that this page covered but did not return. A null end means the partition's end.</summary>
    private void PassOver(RowKey? before, RowKey? end, long invoked)
    {
        for (var row = 0; row < options.Rows; row++)
        {
            var key = new RowKey(Partition!.Value, row);
            var isBehindStart = before is not { } from || (IsReverse ? row < from.Row : row > from.Row);
            var isBeforeEnd = end is not { } to ? end is null : IsReverse ? row > to.Row : row < to.Row;
            if (isBehindStart && isBeforeEnd && !_seen.Contains(key))
            {
                history.Observe(key, null, invoked, simulation.NowTicks);
            }
        }
    }

    private void PassOverTable(long begun)
    {
        for (var partition = 0; partition < options.Partitions; partition++)
        {
            for (var row = 0; row < options.Rows; row++)
            {
                if (new RowKey(partition, row) is var key && !_seen.Contains(key))
                {
                    history.Observe(key, null, begun, simulation.NowTicks, IsPassedOver);
                }
            }
        }
    }
}
