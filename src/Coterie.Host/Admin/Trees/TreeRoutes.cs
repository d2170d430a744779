using System.Globalization;
using System.Text.Json;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Node;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Inspections;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Trees;

/// <summary>Serves <c>/api/trees</c>, which shows what a repair exchange between two replicas would find, one range at a time. Any node can inspect any pair of
/// replicas, because it asks both by message, as the node that runs an exchange does.</summary>
internal sealed class TreeRoutes(CoterieNode node, string datacenter)
{
    public void AddTo(IDictionary<string, AdminRoute> routes)
    {
        routes["/api/trees"] = (query, _) => new(Trees(query));
        routes["/api/trees/compare"] = CompareAsync;
        routes["/api/trees/row"] = RowAsync;
    }

    private AdminAnswer Trees(IQueryCollection query)
    {
        var (question, refusal) = TreeQuery.Of(query, node.Metadata, datacenter);
        if (question is null)
        {
            return refusal;
        }

        var table = question.Table;
        var columns = table.Columns.Select(static column => new TreeColumn(column.Name, column.Type.CqlName)).ToList();
        return Json(JsonSerializer.Serialize(new TreesReport(table.Keyspace, table.Name, columns, question.Pairs()), TreeJson.Default.TreesReport));
    }

    private ValueTask<AdminAnswer> CompareAsync(IQueryCollection query, CancellationToken cancellationToken) => AskAsync(query, async (question, inspection) =>
    {
        if (TreeQuery.Range(query, inspection.Whole) is not { } range)
        {
            return AdminAnswer.Text(400, $"lower and upper must be hex, at most {TreeQuery.HexMax} digits each, and form a range of the table's keys; or leave both out");
        }

        var look = await inspection.LookAsync(range, cancellationToken);
        var report = new TreeReport(
            question.Table.Keyspace,
            question.Table.Name,
            query["left"]!,
            query["right"]!,
            Hex(range.Lower),
            Hex(range.Upper),
            Hash(look.Left),
            Hash(look.Right),
            [.. look.Parts.Select(static part => new TreePartReport(Hex(part.Range.Lower), Hex(part.Range.Upper), Hash(part.Left), Hash(part.Right), part.IsEqual))],
            look.Leaf is { } leaf ? Leaf(question.Table, leaf) : null);
        return Json(JsonSerializer.Serialize(report, TreeJson.Default.TreeReport));
    });

    private ValueTask<AdminAnswer> RowAsync(IQueryCollection query, CancellationToken cancellationToken) => AskAsync(query, async (question, inspection) =>
    {
        if (question.Key(query) is not { } key)
        {
            return AdminAnswer.Text(400, $"key must be a row's key in hex, at most {TreeQuery.HexMax} digits; if each partition is one row, you can give partition instead");
        }

        var text = RowDescription.KeyOf(question.Table, key);
        var (left, right) = await inspection.RowAsync(key, cancellationToken);
        var report = new RowReport(Hex(key), text, (left is null) == (right is null) && left.AsSpan().SequenceEqual(right), Version(question.Table, key, left), Version(question.Table, key, right));
        return Json(JsonSerializer.Serialize(report, TreeJson.Default.RowReport));
    });

    private async ValueTask<AdminAnswer> AskAsync(IQueryCollection query, Func<TreeQuery, MerkleInspection, Task<AdminAnswer>> ask)
    {
        var (question, refusal) = TreeQuery.Of(query, node.Metadata, datacenter);
        if (question is null)
        {
            return refusal;
        }

        if (question.Pair(query) is not { } pair)
        {
            return AdminAnswer.Text(400, "left and right must be the ids of two nodes that share ranges of the table");
        }

        if (node.Messenger is not { } messenger)
        {
            return AdminAnswer.NotReady;
        }

        try
        {
            var salt = (ulong)Random.Shared.NextInt64();
            return await ask(question, new MerkleInspection(messenger, node.Id, question.Table.StorageId, pair.Shared, pair.Left, pair.Right, salt));
        }
        catch (Exception e) when (e is ExchangeFailedException or MalformedDataException)
        {
            return AdminAnswer.Text(503, $"the two cannot be compared now: {e.Message}");
        }
    }

    private static TreeLeafReport Leaf(TableSchema table, LeafLook leaf) => new(
        leaf.Left,
        leaf.Right,
        leaf.Different,
        [.. leaf.Rows.Select(row => new TreeRowReport(Hex(row.Key), RowDescription.KeyOf(table, row.Key), row.Left?.Newest, row.Right?.Newest))]);

    private RowVersionReport? Version(TableSchema table, byte[] key, byte[]? row) =>
        row is null ? null : RowDescription.VersionOf(table, key, row, node.Time.GetUtcNow());

    private static TreeHashReport Hash(RangeHash hash) =>
        new(hash.IsKnown ? hash.Hash.ToString("x32", CultureInfo.InvariantCulture) : null, hash.Count) { Estimated = hash.IsSummed };

    private static string Hex(byte[] bytes) => Convert.ToHexStringLower(bytes);

    private static AdminAnswer Json(string body) => new(200, AdminAnswer.Json, body);
}
