using System.Text.Json;
using Coterie.Node;
using Coterie.Storage;

namespace Coterie.Host.Admin;

/// <summary>Reports the cluster's format level, and raises it on an operator's request.</summary>
internal sealed class FormatJobs(CoterieNode node, IStorageEngine engine)
{
    public AdminAnswer Report()
    {
        if (node.Formats is not { } formats)
        {
            return AdminAnswer.NotReady;
        }

        var outlook = formats.Outlook();
        var leaves = node.Metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased)
            .SelectMany(static keyspace => keyspace.Tables.Values)
            .Sum(table => (long)node.Leaves.Survey.Describe(table.StorageId.Value).Leaves);
        var report = new FormatReport(
            outlook.Level.Number,
            outlook.Level.FirstVersion,
            outlook.Next.Number,
            outlook.RisesByItself,
            engine.Format.Number,
            LeavesLeft: 0,
            leaves,
            [.. outlook.Members.Select(member => new MemberFormatReport(
                member.Node.ToString(), AddressOf(member.Node), member.Reads?.Number, member.Reads?.FirstVersion, member.Holds))]);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(report, AdminJson.Default.FormatReport));
    }

    public async ValueTask<AdminAnswer> RaiseAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.RaiseFormatRequest);

        if (request is null)
        {
            return AdminAnswer.Text(400, "not a request to raise the format level: expected a JSON object, optionally with without_absent to skip waiting for absent members");
        }

        if (!node.IsServing || node.Formats is not { } formats)
        {
            return AdminAnswer.NotReady;
        }

        if (await formats.RaiseAsync(request.WithoutAbsent, CancellationToken.None) is { } problem)
        {
            return AdminAnswer.Text(409, problem);
        }

        var answer = new RaiseFormatAnswer(node.Metadata.FormatLevel.Number);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.RaiseFormatAnswer));
    }

    private string AddressOf(NodeId member) => node.Metadata.Nodes.GetValueOrDefault(member)?.CqlAddress.ToString() ?? "";
}
