using System.CommandLine;
using Coterie.Cli.Cql;
using Coterie.Cli.Terminals;
using Coterie.Clients;
using Coterie.Clients.Cql;
using Coterie.Clients.Feeds;
using Coterie.Clients.Nodes;
using Coterie.Host.Start;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Cli.Feeds;

/// <summary><c>coterie feed</c>: prints a table's changes as they come.</summary>
internal static class FeedCommand
{
    public static Command Create()
    {
        var table = new Argument<string>("KEYSPACE.TABLE") { Description = "A table that has a feed" };
        var fromOldest = new Option<bool>("--from-oldest") { Description = "Start at the oldest record that is kept, instead of now" };
        var json = new Option<bool>("--json") { Description = "Print each record as a JSON object on its own line" };
        var command = new Command("feed", "Print the changes of a table as they come, until Ctrl-C") { table, fromOldest, json };
        var contact = new CqlContact();
        contact.AddTo(command);
        table.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: var name }] && NamesIn(name) is not [{ Length: > 0 }, { Length: > 0 }])
            {
                result.AddError($"'{name}' is not of the form KEYSPACE.TABLE");
            }
        });
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            server => RunAsync(server, NamesIn(result.GetValue(table)!), result.GetValue(fromOldest), result.GetValue(json)),
            cancellationToken));
        return command;
    }

    /// <summary>Names are taken as they are spelled, with or without quotes.</summary>
    private static string[] NamesIn(string text) => text.Replace("\"", "", StringComparison.Ordinal).Split('.');

    private static async Task<int> RunAsync(CqlServer server, string[] names, bool fromOldest, bool isJson)
    {
        var name = CqlText.Name(names[0], names[1]);
        using var signals = new StopSignals();
        try
        {
            // The client would wait for a node for ever. This connection fails as that of any other command does.
            await (await NodeClient.ConnectAsync(server, signals.Token)).DisposeAsync();
            using var logging = LoggerFactory.Create(static log => log
                .AddSimpleConsole(TerminalOutput.PlainLog)
                .AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace));
            await using var db = Connect(server, logging);
            var feed = new FeedReader<CqlResult>(db, names[1], names[0]) { RowsParser = static (response, _) => (Split(response.ToResult()), null) };
            var shards = await feed.ShardsAsync(signals.Token);
            await Console.Error.WriteLineAsync($"Following {name} from {(fromOldest ? "its oldest record" : "now")}");
            using var output = new FeedOutput(isJson);
            await foreach (var record in feed.FollowAsync(shard => fromOldest ? null : shards[shard.Shard].Newest, signals.Token))
            {
                try
                {
                    output.Write(record);
                }
                catch (IOException e)
                {
                    return FeedOutput.IsClosedPipe(e) ? ExitCodes.Success : await CqlContact.FailAsync(e.Message, ExitCodes.Failure);
                }
            }
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            // This is how the command normally ends.
        }
        catch (CoterieException e)
        {
            var isMissing = e is InvalidRequestException && e.Message.EndsWith("does not exist", StringComparison.Ordinal);
            return await CqlContact.FailAsync(
                isMissing ? $"{name} does not exist, or has no feed. To turn one on: ALTER TABLE {name} WITH feed = {{'shards': 4}}" : ValueText.Escape(e.Message),
                ExitCodes.Failure);
        }

        return ExitCodes.Success;
    }

    /// <summary>Makes a client that uses all nodes of the contact's data centre, with the contact's login and TLS settings.</summary>
    private static CoterieClient Connect(CqlServer server, ILoggerFactory logging) => new(
        new CoterieClientOptions
        {
            ContactPoints = { NamedEndPoint.HostsOf(server.Address)[0] },
            Port = server.Address.Port,
            Tls = server.Trust is not null,
            Username = server.Credentials?.User,
            Password = server.Credentials?.Password,
            ConnectionTimeout = TimeSpan.FromSeconds(15),
            Logging = logging,
        },
        new ClientEnvironment(TimeProvider.System, Random.Shared, (address, cancellationToken) =>
        {
            var named = new NamedEndPoint(address, [.. NamedEndPoint.HostsOf(address), address.Address.ToString()]);
            return (server with { Address = named }).OpenAsync(cancellationToken);
        })
        {
            LookUpAsync = static async (host, cancellationToken) => [await Contact.LookUpAsync(host, cancellationToken)],
        });

    private static CqlResult[] Split(CqlResult page) => [.. page.Rows.Select(row => page with { Rows = [row] })];
}
