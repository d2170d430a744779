using Coterie.Replica.Trees;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Picks the next clean Merkle tree leaves to verify, cycling slowly through all of them. Nothing else rereads an unmodified leaf, so a
/// wrong hash, or damage that block checksums miss, would otherwise stay forever.
/// </summary>
internal sealed class CleanLeaves(LeafSurvey survey, TreeOptions options, TimeProvider time)
{
    private byte[]? _next;
    private long _passBegan;

    /// <summary>The entries that may still be read; negative after a leaf that was larger than the budget.</summary>
    private long _credit;

    public bool IsInPass => _next is not null;

    public List<LeafView> Take()
    {
        var budget = (long)(options.CleanRowsPerSecond * options.Interval.TotalSeconds);
        if (budget <= 0 || (_next is null && !TryBeginPass()) || _next is not { } from)
        {
            return [];
        }

        _credit = Math.Min(_credit + budget, budget);
        if (_credit <= 0)
        {
            return [];
        }

        var views = survey.HashedFrom(from, _credit);
        _credit -= views.Sum(static view => view.Count);
        _next = views.Count > 0 ? views[^1].End : MerkleLeaves.EndOfTable(MerkleLeaves.TableOf(from));
        if (!survey.Tables().Any(table => table >= MerkleLeaves.TableOf(_next)))
        {
            _next = null;
        }

        return views;
    }

    private bool TryBeginPass()
    {
        if (_passBegan != 0 && time.GetElapsedTime(_passBegan) < options.CleanPassMin)
        {
            return false;
        }

        // Delay the first pass by one interval (an hour by default), since a node is busy after it starts.
        var isFirst = _passBegan == 0;
        _passBegan = time.GetTimestamp();
        if (!isFirst)
        {
            _next = MerkleLeaves.EndOfTable(0);
        }

        return !isFirst;
    }
}
