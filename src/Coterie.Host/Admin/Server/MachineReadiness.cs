using System.Net;
using Coterie.Host.Configuration;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary><c>/readyz?machine=true</c>: whether all of <c>Nodes</c> are ready. A pod or a container has only one probe.</summary>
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

        if (!isAsked || own.Status != StatusCodes.Status200OK || options.Machine.IsEmpty)
        {
            return own;
        }

        var path = query.TryGetValue("majority", out var majority) ? $"/readyz?majority={Uri.EscapeDataString(majority!)}" : "/readyz";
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
