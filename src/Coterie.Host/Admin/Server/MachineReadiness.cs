using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Network;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary>
/// The parts of <c>/readyz</c> that are about the machine. With <c>machine=true</c>, all of <c>Nodes</c> must be ready, because a pod or a
/// container has only one probe. With <c>address=local</c>, the advertised address must be one of this machine's.
/// </summary>
internal static class MachineReadiness
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <param name="own">This node's answer.</param>
    public static async ValueTask<AdminAnswer> AnswerAsync(
        AdminAnswer own, HostOptions options, IQueryCollection query, CancellationToken gone)
    {
        var isAsked = false;
        if (query.TryGetValue("machine", out var given) && !bool.TryParse(given, out isAsked))
        {
            return AdminAnswer.Text(400, "machine must be true or false");
        }

        if (query.TryGetValue("address", out var address) && address != "local")
        {
            return AdminAnswer.Text(400, "address must be local");
        }

        // A new pod can resolve its name to its predecessor's address. Its node then exits once the DNS record is renewed, so a rolling
        // restart must not go on yet.
        if (address == "local" && own.Status == StatusCodes.Status200OK && !LocalAddress.IsOnMachine(options.PeerAddress))
        {
            return AdminAnswer.Text(503, $"not ready: this machine does not have the advertised address {options.PeerAddress.Address}");
        }

        if (!isAsked || own.Status != StatusCodes.Status200OK || options.Machine.IsEmpty)
        {
            return own;
        }

        var path = $"/readyz{QueryString.Create(query.Where(static pair => pair.Key is "majority" or "address"))}";
        using var client = new AdminClient(Patience);
        var neighbours = options.Machine.Where(node => node.Directory != options.DataDirectory && !NodeFiles.HasLeft(node.Directory));
        var problems = await Task.WhenAll(neighbours.Select(ProblemAsync));
        return problems.OfType<string>().FirstOrDefault() is { } problem ? AdminAnswer.Text(503, problem) : own;

        async Task<string?> ProblemAsync(MachineNode node)
        {
            try
            {
                await client.GetTextAsync(new IPEndPoint(options.AdminAddress.Address, node.AdminPort), path, gone);
                return null;
            }
            catch (IOException e)
            {
                var reason = e is AdminRefusedException refusal ? refusal.Reason : "it does not answer";
                return $"not ready: node {node.Number} of this machine ({reason})";
            }
        }
    }
}
