using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Formats;

/// <summary><c>coterie format</c> shows the format level; <c>format raise</c> raises it now, instead of waiting for it to rise automatically.</summary>
internal static class FormatCommand
{
    private const string NoWayBack = "After that, the only way back is the snapshots that are taken first";

    /// <summary>The timeout of a raise. It is long because every member first takes a snapshot of its store.</summary>
    private static readonly TimeSpan RaiseTimeout = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var contact = new AdminContact();
        var command = new Command("format", "Show which formats the cluster stores and sends, and what its members can read") { CreateRaise() };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => ShowAsync(client, admin, cancellationToken), cancellationToken));
        return command;
    }

    private static Command CreateRaise()
    {
        var contact = new AdminContact();
        var withoutAbsent = new Option<bool>("--without-absent")
        {
            Description = "Do not wait for absent members: they are refused until they run a version that reads the new level",
        };
        var command = new Command("raise", "Switch to the next format level. The only way back is the snapshots that are taken first") { withoutAbsent };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => RaiseAsync(client, admin, result.GetValue(withoutAbsent), cancellationToken), cancellationToken, RaiseTimeout));
        return command;
    }

    private static async Task<int> ShowAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        var report = await client.GetAsync(contact, "/api/format", AdminJson.Default.FormatReport, cancellationToken);
        var nodes = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Nodes;
        var first = nodes.Any(static node => node.Name is not null) ? "node" : "cql";
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"The cluster uses format level {report.Level}{Since(report.Version)}. {Outlook(report)}"));
        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [(first, false), ("reads up to", false), ("holds back", false), ("id", false)],
            [.. report.Members.Select(member => new[]
            {
                NamedNode.LabelAt(nodes, member.CqlAddress),
                member.Reads is { } level ? string.Create(CultureInfo.InvariantCulture, $"{level}{Since(member.Version)}") : "no answer",
                member.Holds ? "yes" : "",
                member.Id,
            })]);
        if (report.LeavesLeft > 0)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"The contact node is still reading its rows for the new level: {100 * (report.Leaves - report.LeavesLeft) / report.Leaves} % done"));
        }

        return ExitCodes.Success;
    }

    private static string Since(string? version) => version is null ? "" : $" ({version})";

    private static string Outlook(FormatReport report) =>
        report.Next == report.Level ? "No higher level is supported by all members."
        : report.RisesByItself ? $"Level {report.Next} is supported by all members. The cluster switches to it after a quiet period, or you can switch now with: coterie format raise. {NoWayBack}"
        : $"Level {report.Next} is waiting for members that are absent or hold it back. You can switch now with: coterie format raise. {NoWayBack}";

    private static async Task<int> RaiseAsync(AdminClient client, IPEndPoint contact, bool withoutAbsent, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await client.PostAsync(
                contact, "/format/raise", new RaiseFormatRequest(withoutAbsent), RepairJson.Default.RaiseFormatRequest, RepairJson.Default.RaiseFormatAnswer, cancellationToken);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"The cluster now uses format level {answer.Level}. A single node cannot go back to an earlier version; "
                    + $"all nodes can go back together, to their snapshots before-format-{answer.Level}."));
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            Console.Error.WriteLine($"coterie: {refusal.Reason}");
            return ExitCodes.Failure;
        }
    }
}
