using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Collects the row filters to send to replicas. Filters on the same column or element are merged, so that an index scan gets both bounds.</summary>
internal sealed class RowFilters
{
    private readonly List<RowFilter> _tests = [];

    public IReadOnlyList<RowFilter> Tests => _tests;

    /// <summary>Whether the filters express all the restrictions.</summary>
    public bool Suffice { get; private set; } = true;

    /// <summary>True if two restrictions contradict each other, so that no row can match.</summary>
    public bool AreContradictory { get; private set; }

    public void Add(BoundFilter filter)
    {
        if (filter.ToRowFilter() is not { } test)
        {
            Suffice = false;
            return;
        }

        var same = _tests.FindIndex(test.RestrictsSameValue);
        if (same >= 0)
        {
            Narrow(same, test, filter.Type);
        }
        else if (_tests.Count < Limits.RowFiltersMax)
        {
            _tests.Add(test);
        }
        else
        {
            Suffice = false;
        }
    }

    /// <summary>
    /// Returns sets of filters that each find all matching rows, the most promising first. Each has those on the key, and one on a cell:
    /// two matching cells may be on different replicas, of which none would send the row if it had to match both.
    /// </summary>
    public List<IReadOnlyList<RowFilter>> ByOneCell(TableSchema table)
    {
        var ofCells = _tests.FindAll(static test => test.Kind == ColumnKind.Regular);
        if (ofCells.Count < 2)
        {
            return [_tests];
        }

        var indexed = ofCells.FindAll(
            test => table.Indexes.Values.Any(index => test.IsAnsweredBy(table.Column(index.Column)!, index.Target)));
        return
        [
            .. from test in indexed.Count > 0 ? indexed : ofCells
               orderby test.IsOfOneValue descending
               select _tests.FindAll(other => other.Kind != ColumnKind.Regular || ReferenceEquals(other, test)),
        ];
    }

    private void Narrow(int at, RowFilter by, CqlType type)
    {
        if (_tests[at].Ranges is not [var one] || by.Ranges is not [var other])
        {
            throw new InvalidOperationException("a column with several values was restricted again");
        }

        if (one.Intersect(other, type) is { } both)
        {
            _tests[at] = _tests[at] with { Ranges = [both] };
        }
        else
        {
            AreContradictory = true;
        }
    }
}
