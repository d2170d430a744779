using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>
/// <c>coterie shrink</c>: makes the members with numbered names (db-0, db-1, ...) leave, except for the first N. The command is safe to
/// repeat.
/// </summary>
internal static class ShrinkCommand
{
    /// <summary>The variable with the number of members so far. It is not an option, because earlier versions would refuse one.</summary>
    private const string FromVariable = "COTERIE_SHRINK_FROM";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static Command Create()
    {
        var contact = new AdminContact { IsAboutContact = static _ => true };
        var to = new Option<int>("--to")
        {
            Description = "Members 0 to N-1 stay. Only members that are named like the contact node are affected",
            HelpName = "N",
            Required = true,
        };
        var command = new Command("shrink", "Of members with numbered names (db-0, db-1, ...), make all but the first N leave") { to };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => RunAsync(contact, result, result.GetValue(to), cancellationToken));
        return command;
    }

    /// <summary>
    /// Succeeds without a node if the number does not fall, so that a hook does not block the repair of a cluster. A node whose
    /// certificate is not accepted counts as absent.
    /// </summary>
    private static async Task<int> RunAsync(AdminContact contact, ParseResult result, int count, CancellationToken cancellationToken)
    {
        if (count < 1)
        {
            return await CqlContact.FailAsync("--to must be at least 1", ExitCodes.Usage);
        }

        var (hasAnswered, isUnreachable) = (false, false);
        var status = await contact.RunAsync(
            result, ShrinkIfAnsweredAsync, cancellationToken, unanswered: _ => isUnreachable = !hasAnswered);
        var isKnown = int.TryParse(Environment.GetEnvironmentVariable(FromVariable), CultureInfo.InvariantCulture, out var from);
        if (!isUnreachable || !isKnown || count < from)
        {
            return status;
        }

        Console.WriteLine($"No node could be asked, but none has to leave: the number goes from {from} to {count}");
        return ExitCodes.Success;

        async Task<int> ShrinkIfAnsweredAsync(AdminClient client, IPEndPoint admin)
        {
            await client.GetTextAsync(admin, "/healthz", cancellationToken);
            hasAnswered = true;
            return await ShrinkAsync(client, admin, count, cancellationToken);
        }
    }

    /// <summary>Describes the recovery that the command must wait for, and what holds it up. Returns null if no node recovers.</summary>
    internal static string? DescribeWait(NodeView[] views)
    {
        if (Array.Find(views, static view => view.Report is { IsRecovering: true }) is not { Node: var recovering })
        {
            return null;
        }

        var waiting = $"Waiting until {NamedNode.Describe(recovering)} has recovered the data it lost";
        return Array.Find(views, static view => view is { Report: null, Node: { Up: false, Removed: false } }) is { Node: var down }
            ? $"{waiting}. That may need {NamedNode.Describe(down)}, which is down. "
                + "If only the waiting change can mend it, make the change without this hook, and with the same number of replicas"
            : waiting;
    }

    private static async Task<int> ShrinkAsync(AdminClient client, IPEndPoint contact, int count, CancellationToken cancellationToken)
    {
        await UntilRefilledAsync(client, contact, cancellationToken);
        var contactId = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Node;
        try
        {
            var json = RepairJson.Default;

            // Ask again after each departure, because a surplus node may have joined meanwhile.
            while (await client.PostAsync(contact, "/shrink", new(count), json.ShrinkRequest, json.ShrinkAnswer, cancellationToken)
                is { Leaving: [_, ..] leaving })
            {
                var status = await new Departure(client, contact, leaving).RunAsync(
                    waits: true, $"Each node from number {count} on is leaving", "They have left, and can be stopped", cancellationToken);
                if (status != ExitCodes.Success || leaving.Contains(contactId))
                {
                    return status;
                }
            }

            Console.WriteLine("No node has to leave");
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (refusal.Status == (int)HttpStatusCode.Conflict)
        {
            return await CqlContact.FailAsync($"cannot shrink to {count}: {refusal.Reason}", ExitCodes.Failure);
        }
    }

    /// <summary>Waits while a node recovers lost data, because it needs all other replicas for that.</summary>
    private static async Task UntilRefilledAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        var reported = new HashSet<string>();
        while (true)
        {
            var first = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            var views = await NodeView.AllAsync(client, contact, first, cancellationToken);
            if (DescribeWait(views) is not { } wait)
            {
                return;
            }

            if (reported.Add(wait))
            {
                Console.WriteLine(wait);
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }
}
