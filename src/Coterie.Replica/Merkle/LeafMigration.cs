using Coterie.Model.Rows;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Picks clean Merkle tree leaves to rehash after a format level upgrade has changed the digest form. Until a leaf is rehashed, comparisons
/// read its rows. No progress is stored: each leaf records its own form, so a restart continues where it left off.
/// </summary>
internal sealed class LeafMigration(LeafSurvey survey, LiveTables tables)
{
    private DigestForm _form;
    private byte[]? _next;
    private bool _hasFound;

    /// <summary>Returns the next leaves to rehash, with about this many entries in all; none when the migration is done.</summary>
    public List<LeafView> Take(DigestForm form, long entriesMax)
    {
        if (form != _form)
        {
            (_form, _next) = (form, MerkleLeaves.EndOfTable(0));
        }

        while (_next is { } from && entriesMax > 0)
        {
            var table = MerkleLeaves.TableOf(from);
            var views = tables.IsLeaderBased(new StorageId(table)) ? [] : survey.OfOtherForm(form, from, entriesMax);
            if (views.Count > 0)
            {
                _hasFound = true;
                _next = views[^1].End;
                return views;
            }

            // Go on to the next table. Repeat until a pass finds no leaf to rehash, since a leaf written to while it was read keeps its old form.
            _next = survey.Tables().Any(later => later > table) ? MerkleLeaves.EndOfTable(table)
                : _hasFound ? MerkleLeaves.EndOfTable(0)
                : null;
            _hasFound &= _next is null || MerkleLeaves.TableOf(_next) > table;
        }

        return [];
    }

    /// <summary>Rewinds to this leaf, because it and the leaves returned after it were not read.</summary>
    public void GoBackTo(in LeafView view) => _next = view.Start;
}
