using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Node;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Admin.Snapshots;

/// <summary>Marks this node's store as part of a rollback from snapshots of volumes, and restarts the node on it.</summary>
internal sealed class RollbackDeclaration(CoterieNode node, string store)
{
    public const string Path = "/declare-rollback";

    /// <summary>The time until the restart, in which the answer is sent and the other nodes get the same request.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    /// <summary>Whether a rollback has been declared. The store must then be kept, even if it is found old before the restart.</summary>
    public bool IsMade { get; private set; }

    public ValueTask<AdminAnswer> DeclareAsync(ReadOnlyMemory<byte> body)
    {
        var type = RollbackJson.Default.RollbackBody;
        if (AdminBody.Parse(body, type) is not { } request || request.Node != node.Id.ToString())
        {
            return new(AdminAnswer.Text(400, "not a declaration of a rollback: expected a JSON object with this node's id as node"));
        }

        try
        {
            SnapshotMark.Write(store, SnapshotMark.Declared);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(AdminAnswer.Text(500, $"the store cannot be marked: {e.Message}"));
        }

        IsMade = true;
        _ = RestartAsync();
        return new(new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(request, type)));
    }

    private async Task RestartAsync()
    {
        await Task.Delay(Delay, node.Time);
        node.RestartForRollback();
    }
}

/// <summary>The body of a POST to <see cref="RollbackDeclaration.Path"/>, and of its response.</summary>
/// <param name="Node">The id of the node that the operator means.</param>
internal sealed record RollbackBody(string? Node);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(RollbackBody))]
internal sealed partial class RollbackJson : JsonSerializerContext;
