using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>
/// After the cluster's format level has risen: which clean leaves to read again next, because their hashes stand for something else than replicas compare now. Until
/// then a comparison reads their rows. Nothing is kept of how far it is: each leaf's record says what its hash is, so a restart goes on where it was.
/// </summary>
internal sealed class LeafMigration(LeafSurvey survey, LiveTables tables)
{
    private DigestForm _form;
    private byte[]? _next;
    private bool _hasFound;

    /// <summary>Some leaves, of about so many entries; none when all is done.</summary>
    public List<LeafView> Take(DigestForm form, long entriesMax)
    {
        if (form != _form)
        {
            (_form, _next) = (form, TreeLeaves.EndOfTable(0));
        }

        while (_next is { } from && entriesMax > 0)
        {
            var table = TreeLeaves.TableOf(from);
            var views = tables.IsLeaderBased(new StorageId(table)) ? [] : survey.OfOtherForm(form, from, entriesMax);
            if (views.Count > 0)
            {
                _hasFound = true;
                _next = views[^1].End;
                return views;
            }

            // At the end once more from the beginning, until there is none: some may have been written to while they were read.
            _next = survey.Tables().Any(later => later > table) ? TreeLeaves.EndOfTable(table)
                : _hasFound ? TreeLeaves.EndOfTable(0)
                : null;
            _hasFound &= _next is null || TreeLeaves.TableOf(_next) > table;
        }

        return [];
    }

    /// <summary>This leaf, and what was given out behind it, has not been read.</summary>
    public void GoBackTo(in LeafView view) => _next = view.Start;
}
