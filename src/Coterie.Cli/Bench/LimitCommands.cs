using System.CommandLine;
using System.Net;
using Coterie.Host.Limit;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Cli.Bench;

/// <summary>The commands for the child processes of <see cref="LimitBench"/>. Hidden, because they have no other use.</summary>
internal static class LimitCommands
{
    public const string Node = "limit-node";
    public const string Echo = "limit-echo";

    public static Command CreateNode()
    {
        var index = new Argument<int>("index");
        var cql = new Argument<string>("cql");
        var valueBytes = new Argument<int>("value-bytes");
        var peers = new Argument<string[]>("peers");
        var command = new Command(Node, "One node of bench --limit") { index, cql, valueBytes, peers };
        command.Hidden = true;
        command.SetAction((result, _) => LimitHost.RunNodeAsync(
            result.GetValue(index),
            [.. result.GetValue(peers)!.Select(IPEndPoint.Parse)],
            IPEndPoint.Parse(result.GetValue(cql)!),
            result.GetValue(valueBytes)));
        return command;
    }

    public static Command CreateEcho()
    {
        var address = new Argument<string>("address");
        var command = new Command(Echo, "The raw echo of bench --limit") { address };
        command.Hidden = true;
        command.SetAction(async (result, _) =>
        {
            using var server = new EchoServer(IPEndPoint.Parse(result.GetValue(address)!));
            new Thread(server.Run) { IsBackground = true, Name = "echo" }.Start();
            return await LimitHost.AnswerAsync(static () => "");
        });
        return command;
    }
}
