using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Accepts the losses that an operator has seen and confirmed, and no others. Answers with those that remain.</summary>
internal sealed class AcceptLossesJob(CoterieNode node)
{
    public const string Path = "/losses/accept";

    public async ValueTask<AdminAnswer> RunAsync(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, LossesJson.Default.LossList) is not { Losses: var confirmed }
            || confirmed.Any(static loss => loss is null))
        {
            return AdminAnswer.Text(400, "not a request to accept losses: expected a JSON object with losses, as /api/status lists them");
        }

        if (!node.IsServing || node.MetadataChanger is not { } changer)
        {
            return AdminAnswer.NotReady;
        }

        var metadata = node.Metadata;
        var accepted = metadata.Losses.Where(loss => loss.Kind != LossKind.Accepted
            && LossReport.Of(loss, metadata) is { Tables.Count: > 0 } report && confirmed.Any(one => one.Includes(report))).ToList();
        try
        {
            var change = ChangeLosses.Accepting(accepted);
            if (accepted.Count > 0
                && (await changer.ChangeAsync(change, CancellationToken.None)).Outcome is { Refusal: not ChangeRefusal.None } refused)
            {
                return AdminAnswer.Text(409, refused.Message);
            }
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }

        var remaining = new LossList(LossReport.AllOf(node.Metadata));
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(remaining, LossesJson.Default.LossList));
    }
}

[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record LossList(IReadOnlyList<LossReport> Losses);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LossList))]
internal sealed partial class LossesJson : JsonSerializerContext;
