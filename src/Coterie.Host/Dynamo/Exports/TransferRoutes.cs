using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Node;

namespace Coterie.Host.Dynamo.Exports;

/// <summary>The admin routes that start imports and exports.</summary>
internal sealed class TransferRoutes(CoterieNode node, ObjectStoreFactory stores, RunList runs)
{
    public const string ImportPath = "/import";
    public const string ExportPath = "/export";

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs.Add(ImportPath, new AdminJob { Begin = body => new(Import(body)), Follow = runs.Follow });
        jobs.Add(ExportPath, new AdminJob { Begin = body => new(Export(body)), Follow = runs.Follow });
    }

    private AdminAnswer Import(ReadOnlyMemory<byte> body) => AdminBody.Parse(body, TransferJson.Default.ImportRequest) is { } request
        ? Begin(new ImportRun(request, stores.Open, node, node.Time))
        : AdminAnswer.Text(400, "not a request to import: expected a JSON object with an address (from) and a table");

    private AdminAnswer Export(ReadOnlyMemory<byte> body) => AdminBody.Parse(body, TransferJson.Default.ExportRequest) is { } request
        ? Begin(new ExportRun(request, stores.Open, node))
        : AdminAnswer.Text(400, "not a request to export: expected a JSON object with an address (to) and a table");

    private AdminAnswer Begin(TransferRun run) =>
        runs.Begin(() => RunList.Json(run.Progress, TransferJson.Default.TransferProgress), run.RunAsync);
}
