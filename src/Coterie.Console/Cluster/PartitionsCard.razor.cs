using Coterie.Host.Admin;
using Coterie.Host.Admin.Partitions;

namespace Coterie.WebConsole.Cluster;

/// <summary>Shows hot, huge and tombstone-heavy partitions. Polls with the user's credentials, at long intervals, since such problems change slowly.</summary>
public sealed partial class PartitionsCard
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    private readonly CancellationTokenSource _leaving = new();
    private IReadOnlyList<PartitionLine>? _lines;
    private bool _hasAnswer;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender || !Visitor.IsOperator)
        {
            return;
        }

        var leaving = _leaving.Token;
        using var admin = new AdminClient(MaxWait, Visitor.Credentials);
        try
        {
            while (!leaving.IsCancellationRequested)
            {
                var moment = await Watch.NextAsync(0, leaving);
                var reports = await Task.WhenAll(moment.Answers.Where(static answer => answer.Status is not null).Select(answer => AskAsync(admin, answer, leaving)));
                _lines = PartitionLine.Of(reports.OfType<(string, PartitionsReport)>());
                _hasAnswer = reports.Any(static report => report is not null);
                StateHasChanged();
                await Task.Delay(Pace, Time, leaving);
            }
        }
        catch (OperationCanceledException)
        {
            // The user has left the page, or the console is stopping.
        }
    }

    /// <returns>Null if the node is unreachable, or its version does not report partitions.</returns>
    private static async Task<(string Node, PartitionsReport Report)?> AskAsync(AdminClient admin, NodeAnswer answer, CancellationToken cancellationToken)
    {
        try
        {
            return (answer.Name, await admin.GetAsync(answer.Target, "/api/partitions", PartitionsJson.Default.PartitionsReport, cancellationToken));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
