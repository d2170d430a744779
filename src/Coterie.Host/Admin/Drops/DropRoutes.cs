using System.Text.Json;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Configuration;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;
using Coterie.Node;
using Coterie.Storage;

namespace Coterie.Host.Admin.Drops;

/// <summary>Lists and restores dropped or truncated data.</summary>
/// <param name="keepFor">How long dropped data can be restored.</param>
internal sealed class DropRoutes(CoterieNode node, IStorageEngine engine, TimeSpan keepFor)
{
    private const int NamedMax = 5;

    public AdminAnswer List()
    {
        var things = DroppedThing.AllOf(node.Metadata).Reverse().Select(Describe).ToList();
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(new DropsReport(things), DropJson.Default.DropsReport));
    }

    public ValueTask<AdminAnswer> UndropAsync(ReadOnlyMemory<byte> body) => node.ConfirmNotFoundAsync(() => TryUndropAsync(body));

    private async ValueTask<AdminAnswer> TryUndropAsync(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, DropJson.Default.UndropRequest) is not { } request || (request.Forget && request.As is not null))
        {
            return AdminAnswer.Text(400, "not a request about what was dropped: expected a JSON object with a name, and optionally as or forget");
        }

        if (!node.IsServing || node.MetadataChanger is not { } changer)
        {
            return AdminAnswer.NotReady;
        }

        var metadata = node.Metadata;
        if (DroppedThing.Find(metadata, request.Name) is not { } thing)
        {
            return AdminAnswer.Text(404, DroppedThing.Like(metadata, request.Name) is { Count: > 0 } like ? WhatToType(request, like)
                : $"nothing named {request.Name} was dropped or truncated in the last {Duration.Format(keepFor)}; anything older is gone, and everything is gone on a node whose disk filled up");
        }

        if (request.Forget)
        {
            return await ChangeAsync(changer, thing, new ForgetDropped([thing.Name]), null);
        }

        var fitted = WithoutRetired(metadata, thing.Name.Keyspace);
        if (fitted is { ReplicationFactors.IsEmpty: true })
        {
            return AdminAnswer.Text(409, $"{thing.Name} cannot come back: all its copies were in data centres that have left the cluster");
        }

        // A half restored table gets a new id, because its own would let it pass for complete under another name.
        var table = thing.Tables[0];
        var id = new TableIds(metadata).CanKeep(table) && !RestoreMark.IsFilling(table.WithName(DroppedNames.Original(table.Name)))
            ? table.Id
            : Guid.NewGuid();
        var (change, name) = Undropping(metadata, thing.Name, request.As, id);
        return change is null
            ? AdminAnswer.Text(400, "a keyspace needs a keyspace name, not a table name")
            : await ChangeAsync(changer, thing, change, name, fitted);
    }

    /// <summary>
    /// Returns a dropped keyspace's replication without the data centres that have left since; null if none has. With them, a quorum would
    /// need copies that do not exist.
    /// </summary>
    private static NetworkTopologyStrategy? WithoutRetired(ClusterMetadata metadata, string keyspace) =>
        metadata.DroppedKeyspaces.GetValueOrDefault(keyspace)?.RequestedReplication
            is NetworkTopologyStrategy { ReplicationFactors: var factors }
        && factors.Keys.Except(metadata.Nodes.Values.Select(static node => node.Datacenter)).ToList() is [_, ..] retired
            ? new NetworkTopologyStrategy(factors.RemoveRange(retired))
            : null;

    /// <returns>A note for the user.</returns>
    private static async Task<string> AlterAsync(IMetadataChanger changer, string keyspace, NetworkTopologyStrategy fitted)
    {
        var outcome = (await changer.ChangeAsync(new AlterKeyspace(keyspace, false, fitted, null, null), CancellationToken.None)).Outcome;
        return "It had copies in a data centre that has left. " + (outcome.Refusal == ChangeRefusal.None
            ? "An ALTER KEYSPACE has been started to leave that out, and QUORUM works once `coterie status` shows no move"
            : $"Leave that out with ALTER KEYSPACE, which has just failed: {outcome.Message}");
    }

    /// <param name="to">The new name (for a table, optionally with its keyspace), or null for the original name.</param>
    /// <returns>The metadata change and the full new name. The change is null if a keyspace is given a table's name.</returns>
    internal static (DropChange? Change, string Name) Undropping(ClusterMetadata metadata, DroppedName dropped, string? to, Guid id)
    {
        var keyspace = DroppedNames.Original(dropped.Keyspace);
        if (dropped.Table is not { } table)
        {
            return to?.Contains('.', StringComparison.Ordinal) == true ? default : (new UndropKeyspace(dropped.Keyspace, to ?? keyspace), to ?? keyspace);
        }

        var parts = (to ?? DroppedNames.Original(table)).Split('.', 2);
        var (toKeyspace, name) = parts is [var other, var last] ? (other, last) : (keyspace, parts[0]);
        return (new UndropTable(dropped, toKeyspace, name, id), $"{toKeyspace}.{name}");
    }

    /// <summary>Suggests a command for each similar name instead of guessing which name was meant, because --forget is irreversible.</summary>
    private static string WhatToType(UndropRequest request, IReadOnlyList<DroppedName> like)
    {
        var commands = like.Take(NamedMax).Select(name => $"coterie undrop {name}{(request.Forget ? " --forget" : "")}");
        return $"the list has no {request.Name}; specify which one: {string.Join(", or ", commands)}"
            + $"{(like.Count > NamedMax ? $", or one of {like.Count - NamedMax} more that coterie undrop lists" : "")}";
    }

    /// <param name="fitted">The replication that a keyspace needs once it is back; null to keep its own.</param>
    private static async Task<AdminAnswer> ChangeAsync(
        IMetadataChanger changer, DroppedThing thing, DropChange change, string? name, NetworkTopologyStrategy? fitted = null)
    {
        try
        {
            var outcome = (await changer.ChangeAsync(change, CancellationToken.None)).Outcome;
            var answer = new UndropAnswer(thing.Name.ToString(), name);
            if (outcome.Refusal == ChangeRefusal.None && fitted is not null)
            {
                answer = answer with { Note = await AlterAsync(changer, name!.Split('.')[0], fitted) };
            }

            return outcome.Refusal switch
            {
                ChangeRefusal.None =>
                    new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, DropJson.Default.UndropAnswer)),
                ChangeRefusal.TableExists => AdminAnswer.Text(409, $"{outcome.Message}: give another name with --as"),
                ChangeRefusal.KeyspaceExists => AdminAnswer.Text(409, $"{outcome.Message}: give another name with --as "
                    + (thing.Name.Table is null ? "KEYSPACE" : "KEYSPACE.TABLE, since the table's own keyspace was dropped with it")),
                _ => AdminAnswer.Text(409, outcome.Message),
            };
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }
    }

    private DropReport Describe(DroppedThing thing) => new(
        thing.Name.ToString(),
        thing.Name.Table is null ? DroppedKind.Keyspace : thing.IsTruncated ? DroppedKind.Rows : DroppedKind.Table,
        thing.DroppedAt,
        thing.DroppedAt + keepFor,
        thing.Tables.Length,
        thing.Tables.Sum(table => KeyRange.Of(table.StorageId) is var range ? engine.ApproximateBytes(StorageArea.Data, range.Lower, range.Upper) : 0));
}
