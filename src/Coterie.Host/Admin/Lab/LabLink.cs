using System.Text.Json;
using Coterie.Host.Network;

namespace Coterie.Host.Admin;

/// <summary>Delays and cuts this node's link to the other data centres. Disabled unless the node was started in lab mode.</summary>
/// <param name="link">Null if this node is not in lab mode.</param>
internal sealed class LabLink(FarLink? link)
{
    public const string Path = "/lab/link";

    private const double RoundTripSecondsMax = 10;

    public ValueTask<AdminAnswer> SetAsync(ReadOnlyMemory<byte> body)
    {
        if (link is null)
        {
            return new(AdminAnswer.Text(403, "this node is not part of a lab (Lab:Enabled): its link cannot be changed"));
        }

        var wanted = AdminBody.Parse(body, RepairJson.Default.LinkState);
        if (wanted is not { Out: { } isOut, RoundTripSeconds: >= 0 and <= RoundTripSecondsMax and { } seconds })
        {
            return new(AdminAnswer.Text(
                400, $"not a state of the link: expected out, true or false, and round_trip_seconds from 0 to {RoundTripSecondsMax}"));
        }

        link.Cable.Delay = TimeSpan.FromSeconds(seconds);
        link.Cable.Set(isOut);
        return new(new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(wanted, RepairJson.Default.LinkState)));
    }
}
