using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Lets the surviving members take over when most voters of the metadata or of a Raft group are lost.</summary>
internal sealed class TakeOverJob(CoterieNode node)
{
    /// <summary>Reports which majorities are lost.</summary>
    public async ValueTask<AdminAnswer> InspectAsync() =>
        node.Recovery is not { } recovery ? AdminAnswer.NotReady : Json(await recovery.InspectAsync());

    /// <summary>Takes over the metadata and the Raft groups, from members that are gone and from emptied ones.</summary>
    public async ValueTask<AdminAnswer> RecoverAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RecoveryJson.Default.RecoverRequest);
        if (request?.Gone is not { } named || !named.All(static id => Guid.TryParse(id, out _)))
        {
            return AdminAnswer.Text(400, "not a request to recover: expected a JSON object with gone, a list of node ids, and accepted");
        }

        if (node.Recovery is not { } recovery)
        {
            return AdminAnswer.NotReady;
        }

        var members = node.Metadata.Nodes.Values.Where(member => member.Datacenter == request.Datacenter).Select(static one => one.Id);
        try
        {
            var (report, refusal) = await recovery.TakeOverAsync(
                [.. named.Select(id => new NodeId(Guid.Parse(id))), .. members],
                isConfirmed: request.Accepted is not null,
                request.Accepted,
                request.Datacenter);
            return refusal is null ? Json(report) : AdminAnswer.Text(409, refusal);
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }
    }

    /// <summary>Takes over only the metadata, as commands before 0.11.0 do.</summary>
    public async ValueTask<AdminAnswer> RunAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.TakeOverRequest);
        if (request?.Gone is not { Count: > 0 } named || !named.All(static id => Guid.TryParse(id, out _)))
        {
            return AdminAnswer.Text(400, "not a request to take over: expected a JSON object with the ids of all nodes that are gone for good as gone, and confirmed to give up data that only they have");
        }

        if (!node.IsServing || node.Liveness is not { } liveness || node.MetadataChanger is not { } changer)
        {
            return AdminAnswer.NotReady;
        }

        var metadata = node.Metadata;
        var taking = new TakeOver([.. named.Select(static id => new NodeId(Guid.Parse(id)))], []);
        if (Problem(taking, metadata, liveness.IsAlive) is { } problem)
        {
            return AdminAnswer.Text(409, problem);
        }

        try
        {
            if (request.Confirmed && await changer.ChangeAsync(taking, CancellationToken.None) is { Outcome: { Refusal: not ChangeRefusal.None, Message: var refusal } })
            {
                return AdminAnswer.Text(409, refusal);
            }
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }

        var answer = new TakeOverAnswer(request.Confirmed, MembershipJobs.LostTables(metadata, [.. taking.Gone]));
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.TakeOverAnswer));
    }

    /// <summary>Returns why the survivors cannot take over from these nodes, or null if this node sees no obstacle.</summary>
    internal static string? Problem(TakeOver taking, ClusterMetadata metadata, Func<NodeId, bool> isAlive)
    {
        var alive = metadata.Nodes.Values.Where(member => taking.Gone.Contains(member.Id) && isAlive(member.Id)).ToList();
        var unnamed = metadata.Nodes.Values.Where(member => !taking.Gone.Contains(member.Id) && !metadata.Ring.Gone.Contains(member.Id) && !isAlive(member.Id)).ToList();
        return alive.Count > 0 ? $"{Named(alive)}: alive"
            : taking.Problem(metadata) is { } problem ? problem
            : unnamed.Count > 0 ? $"all other nodes must agree, but these do not answer: {Named(unnamed)}. Start them, or name them too if they will not come back"
            : null;
    }

    private static AdminAnswer Json(RecoveryReport report) =>
        new(200, AdminAnswer.Json, JsonSerializer.Serialize(report, RecoveryJson.Default.RecoveryReport));

    private static string Named(IEnumerable<NodeInfo> nodes) => string.Join(", ", nodes.Select(static member => member.Label));
}

/// <param name="Accepted">The answer to an earlier request, which confirms its losses. Null only asks for them.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record RecoverRequest(IReadOnlyList<string> Gone, RecoveryReport? Accepted = null)
{
    /// <summary>A data centre to give up, with all its members. Left out if null, because nodes before 0.12.0 refuse it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Datacenter { get; init; }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RecoverRequest))]
[JsonSerializable(typeof(RecoveryReport))]
internal sealed partial class RecoveryJson : JsonSerializerContext;
