using System.Globalization;
using System.Text.Json;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Resets floors that a wrong clock has moved into the future, and answers once writes are accepted again.</summary>
internal sealed class ResetFloorsJob(CoterieNode node)
{
    private static readonly TimeSpan DifferenceMax = TimeSpan.FromMinutes(1);

    public async ValueTask<AdminAnswer> RunAsync(ReadOnlyMemory<byte> body)
    {
        if (Problem(body, node.Time.GetUtcNow()) is { } problem)
        {
            return problem;
        }

        if (!node.IsServing || node.MetadataChanger is not { } changer)
        {
            return AdminAnswer.NotReady;
        }

        try
        {
            var outcome = (await changer.ChangeAsync(new ResetFloors(), CancellationToken.None)).Outcome;
            if (outcome.Refusal != ChangeRefusal.None)
            {
                return AdminAnswer.Text(409, outcome.Message);
            }
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }

        await Task.Delay(ResetFloors.Delay, node.Time);
        var answer = new ResetFloorsBody(node.Metadata.FloorReset.Floor.Milliseconds);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.ResetFloorsBody));
    }

    /// <summary>
    /// Returns an error response if the request is invalid, or if the caller's time differs from the node's; otherwise null. The times are
    /// compared because correct floors also seem to be in the future while the clocks are behind, and lowering them could bring deleted
    /// data back.
    /// </summary>
    internal static AdminAnswer? Problem(ReadOnlyMemory<byte> body, DateTimeOffset now)
    {
        if (AdminBody.Parse(body, RepairJson.Default.ResetFloorsBody) is not { UnixMilliseconds: > 0 and var callers })
        {
            return AdminAnswer.Text(400, "not a request to reset floors: expected a JSON object with the time as unix_milliseconds");
        }

        return Math.Abs(callers - now.ToUnixTimeMilliseconds()) > DifferenceMax.TotalMilliseconds
            ? AdminAnswer.Text(409, string.Create(
                CultureInfo.InvariantCulture, $"the cluster's time is {now:u}, more than a minute from yours. Correct the clocks first"))
            : null;
    }
}
