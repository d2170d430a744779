using System.Text.Json;
using Coterie.Host.Network;

namespace Coterie.Host.Admin;

/// <summary>Disconnects this node from its peers and reconnects it. Disabled unless the node was started in lab mode.</summary>
/// <param name="faults">Null if this node is not in lab mode.</param>
internal sealed class LabFaults(PeerCable? faults)
{
    public ValueTask<AdminAnswer> SetAsync(ReadOnlyMemory<byte> body)
    {
        if (faults is null)
        {
            return new(AdminAnswer.Text(403, "this node is not part of a lab (Lab:Enabled): it cannot be cut off from the others"));
        }

        var wanted = AdminBody.Parse(body, RepairJson.Default.CableState);

        if (wanted is not { Out: { } isOut })
        {
            return new(AdminAnswer.Text(400, "not a state of the cable: expected a JSON object with out, true or false"));
        }

        faults.Set(isOut);
        return new(new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(new CableState(faults.IsOut), RepairJson.Default.CableState)));
    }
}
