using Coterie.Model.Threading;

namespace Coterie.Backups.Exports;

/// <summary>Runs an import or an export, and keeps its progress.</summary>
internal abstract class TransferRun
{
    // Only the run itself writes this.
    private volatile TransferProgress _progress = new("", "checking", 0, 0, Done: false, Failure: null, []);

    public TransferProgress Progress => _progress;

    /// <summary>Never throws: a failure is reported in <see cref="Progress"/>.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var items = await Tasks.RunAsync(() => TransferAsync(cancellationToken));
            _progress = _progress with { Done = true, Items = items, Fraction = 1 };
        }
        catch (Exception exception)
        {
            var failure = cancellationToken.IsCancellationRequested ? "this node is stopping; repeat the command" : exception.Message;
            _progress = _progress with { Done = true, Failure = failure };
        }
    }

    /// <returns>The number of items in the export.</returns>
    protected abstract Task<long> TransferAsync(CancellationToken cancellationToken);

    protected void ReportExport(string address) => _progress = _progress with { Export = address };

    protected void Report(string stage, long items, double fraction) =>
        _progress = _progress with { Stage = stage, Items = items, Fraction = fraction };

    protected void Note(string note) => _progress = _progress with { Notes = [.. _progress.Notes, note] };
}
