using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>Waits until nodes that are leaving or being removed are no longer members, and prints each change in progress.</summary>
/// <param name="contact">The node to poll.</param>
/// <param name="nodes">The ids of the departing nodes.</param>
internal sealed class Departure(AdminClient client, IPEndPoint contact, params IReadOnlyList<string> nodes)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static Option<bool> CreateNoWait() => new("--no-wait") { Description = "Do not wait until the other nodes have this node's data; 'coterie status' shows the progress" };

    /// <param name="begun">The message to print at the start.</param>
    /// <param name="done">The message to print once the node has stopped being a member.</param>
    public async Task<int> RunAsync(bool waits, string begun, string done, CancellationToken cancellationToken)
    {
        Console.WriteLine($"{begun}; its data is moving to other nodes");
        if (!waits)
        {
            return ExitCodes.Success;
        }

        var said = "";
        while (true)
        {
            var first = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            var members = first.Nodes.Where(one => nodes.Contains(one.Id)).ToList();
            if (members is [] || members.Exists(static one => one.Membership != Membership.Leaving))
            {
                Console.WriteLine(members is [] ? done : "The node is staying after all: someone cancelled its departure");
                return members is [] ? ExitCodes.Success : ExitCodes.Failure;
            }

            var views = await NodeView.AllAsync(client, contact, first, cancellationToken);
            if (MovingRanges.Describe(views.Select(static view => view.Report).OfType<StatusReport>()) is { } moving && moving != said)
            {
                Console.WriteLine(said = moving);
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }
}
