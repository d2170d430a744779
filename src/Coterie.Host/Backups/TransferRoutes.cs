using Coterie.Backups.Context;
using Coterie.Backups.Exports;
using Coterie.Host.Admin;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>The admin routes that start imports and exports.</summary>
internal sealed class TransferRoutes(CoterieNode node, RunList runs)
{
    public const string ImportPath = "/import";
    public const string ExportPath = "/export";

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs.Add(ImportPath, new AdminJob { Begin = body => new(Import(body)), Follow = runs.Follow });
        jobs.Add(ExportPath, new AdminJob { Begin = body => new(Export(body)), Follow = runs.Follow });
    }

    private AdminAnswer Import(ReadOnlyMemory<byte> body) => AdminBody.Parse(body, TransferJson.Default.ImportRequest) is { } request
        ? Begin(context => new ImportRun(request, context))
        : AdminAnswer.Text(400, "not a request to import: expected a JSON object with an address (from) and a table");

    private AdminAnswer Export(ReadOnlyMemory<byte> body) => AdminBody.Parse(body, TransferJson.Default.ExportRequest) is { } request
        ? Begin(context => new ExportRun(request, context))
        : AdminAnswer.Text(400, "not a request to export: expected a JSON object with an address (to) and a table");

    private AdminAnswer Begin(Func<BackupContext, TransferRun> create) => node.Backups is { } backups && create(backups.Context) is var run
        ? runs.Begin(() => RunList.Json(run.Progress, TransferJson.Default.TransferProgress), run.RunAsync)
        : RunList.NotServing;
}
