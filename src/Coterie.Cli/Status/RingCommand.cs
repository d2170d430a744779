using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Status;

/// <summary><c>coterie ring</c>: which node owns which tokens, how much of the ring that is, and how much each stores.</summary>
internal static class RingCommand
{
    public static Command Create()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command = new Command("ring", "Show tokens and ownership") { json };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => RunAsync(client, admin, result.GetValue(json), cancellationToken), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, bool json, CancellationToken cancellationToken)
    {
        var ring = await client.GetAsync(contact, "/api/ring", AdminJson.Default.RingReport, cancellationToken);
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(ring, StatusJson.Default.RingReport));
            return ExitCodes.Success;
        }

        var console = ResultTable.CreateConsole(!Console.IsOutputRedirected);
        var first = ring.Nodes.Any(static node => node.Name is not null) ? "node" : "cql";
        Console.WriteLine($"Cluster {ring.Cluster}, metadata epoch {ring.Epoch}");
        ResultTable.Write(
            console,
            [
                (first, false), ("dc", false), ("rack", false), ("up", false), ("tokens", true), ("owns", true), ("stores", true),
                ("is", false), ("id", false),
            ],
            [.. ring.Nodes.OrderBy(static node => node.ShortName, StringComparer.Ordinal).Select(Summary)]);
        var tokens = ring.Nodes.SelectMany(node => node.Tokens.Select(token => (Token: long.Parse(token, CultureInfo.InvariantCulture), Node: node)));
        ResultTable.Write(
            console,
            [("token", true), ("first replica", false), ("dc", false)],
            [.. tokens.OrderBy(entry => entry.Token).Select(entry => TokenRow(entry.Token, entry.Node))]);
        return ExitCodes.Success;
    }

    private static string[] Summary(RingNode node) =>
    [
        node.Label,
        node.Datacenter,
        node.Rack,
        node.Up ? "yes" : "no",
        node.Tokens.Count.ToString(CultureInfo.InvariantCulture),
        (node.Ownership * 100).ToString("0.0", CultureInfo.InvariantCulture) + " %",
        Stores(node),
        node.Membership,
        node.Id,
    ];

    /// <summary>The share of the rows that the node stores, or its range if the keyspaces differ.</summary>
    private static string Stores(RingNode node) => node.Stores?.Values.Select(static one => Math.Round(100 * one)).Order().ToList() switch
    {
        [var least, .., var most] when least < most => string.Create(CultureInfo.InvariantCulture, $"{least} to {most} %"),
        [var all, ..] => string.Create(CultureInfo.InvariantCulture, $"{all} %"),
        _ => "",
    };

    private static string[] TokenRow(long token, RingNode node) => [token.ToString(CultureInfo.InvariantCulture), node.Label, node.Datacenter];
}
