using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Drops;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Cli.Undrop;

/// <summary><c>coterie undrop</c>: lists dropped or truncated tables and keyspaces, and restores them.</summary>
internal static class UndropCommand
{
    public static Command Create()
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "KEYSPACE.TABLE or KEYSPACE: the last one dropped or truncated under this name, or an exact name from the list. Leave it out to see the list",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var to = new Option<string?>("--as") { Description = "Its new name (default: the name it had)", HelpName = "NAME" };
        var forget = new Option<bool>("--forget") { Description = "Do not bring it back: remove its rows now, for good" };
        var contact = new AdminContact();
        var command = new Command("undrop", "Bring back a table or a keyspace that was dropped or truncated in the last day") { name, to, forget };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(to) is not null && result.GetValue(forget))
            {
                result.AddError("--as and --forget cannot be used together");
            }
            else if (result.GetValue(name) is null && (result.GetResult(to) is not null || result.GetValue(forget)))
            {
                result.AddError("Specify which one: KEYSPACE.TABLE or KEYSPACE");
            }
        });
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => result.GetValue(name) is { } named
                ? UndropAsync(client, admin, new UndropRequest(named, result.GetValue(to), result.GetValue(forget)), cancellationToken)
                : ListAsync(client, admin, cancellationToken),
            cancellationToken));
        return command;
    }

    private static async Task<int> ListAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        var dropped = (await client.GetAsync(contact, "/api/dropped", DropJson.Default.DropsReport, cancellationToken)).Dropped;
        if (dropped.Count == 0)
        {
            Console.WriteLine("There is nothing dropped or truncated to bring back");
            return ExitCodes.Success;
        }

        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [("name", false), ("what", false), ("dropped", false), ("goes for good", false), ("size here", true)],
            [.. dropped.Select(static one => new[] { one.Name, Describe(one), Time(one.Dropped), Time(one.Goes), ByteSize.Describe(one.Bytes) })]);
        return ExitCodes.Success;
    }

    private static async Task<int> UndropAsync(AdminClient client, IPEndPoint contact, UndropRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await client.PostAsync(contact, "/undrop", request, DropJson.Default.UndropRequest, DropJson.Default.UndropAnswer, cancellationToken);
            Console.WriteLine(answer.As is { } name ? $"{answer.Name} is back as {name}. Its permissions must be granted again" : $"{answer.Name} is gone for good");
            if (answer.Note is { } note)
            {
                Console.WriteLine(note);
            }

            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            Console.Error.WriteLine($"coterie: {refusal.Reason}");
            return ExitCodes.Failure;
        }
    }

    private static string Describe(DropReport one) => one.What switch
    {
        DroppedKind.Keyspace => string.Create(CultureInfo.InvariantCulture, $"keyspace with {one.Tables} {(one.Tables == 1 ? "table" : "tables")}"),
        DroppedKind.Rows => "rows before TRUNCATE",
        _ => "table",
    };

    private static string Time(DateTimeOffset time) => time.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
