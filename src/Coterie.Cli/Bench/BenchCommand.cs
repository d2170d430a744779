using System.CommandLine;
using System.Globalization;
using Coterie.Cli.Cql;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;

namespace Coterie.Cli.Bench;

/// <summary><c>coterie bench</c>: the load generator.</summary>
internal static class BenchCommand
{
    private const string Max = "max";

    public static Command Create()
    {
        var workload = new Option<BenchWorkload>("--workload")
        {
            Description = "write, read, mixed (half each), count (adds to counters), carts or events (both verified afterwards)",
            DefaultValueFactory = _ => BenchWorkload.Write,
        };
        var consistency = new Option<string>("--consistency") { Description = "The consistency level", HelpName = "LEVEL", DefaultValueFactory = _ => "QUORUM" };
        var connections = NumberOption.Of("--connections", "C", "Connections, spread over all nodes", 12, 1, 10_000);
        var inFlight = NumberOption.Of("--in-flight", "K", "Requests in flight on each connection", 32, 1, short.MaxValue);
        var rate = new Option<string>("--rate") { Description = "Requests per second across all connections, or max", HelpName = "R", DefaultValueFactory = _ => Max };
        var seconds = NumberOption.Of("--seconds", "S", "How long to measure", 10.0, 0.1, 86_400);
        var warmup = NumberOption.Of("--warmup", "S", "Seconds of the same load before measuring", 3.0, 0, 3_600);
        var valueBytes = NumberOption.Of("--value-bytes", "N", "The size of each value in bytes", 100, 1, 1_000_000);
        var rows = NumberOption.Of("--rows", "N", "How many rows to write or read, chosen uniformly", 10_000L, 1, 1_000_000_000);
        var leaderBased = new Option<bool>("--leader-based") { Description = "Use a leader-based keyspace" };
        var contact = new Option<string>("--contact") { Description = "Any node", HelpName = "HOST[:PORT]", DefaultValueFactory = _ => "127.0.0.1" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var limit = new Option<bool>("--limit") { Description = "Measure only processes, frames, hops and flushes: starts three nodes without CQL, merging or storage" };
        var command = new Command("bench", "Generate load and measure it")
        {
            workload, consistency, connections, inFlight, rate, seconds, warmup, valueBytes, rows, leaderBased, contact, json, limit,
        };
        var server = new ServerOptions();
        server.AddLoginTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var problems = new List<string>();
            var settings = new BenchSettings(
                result.GetValue(workload),
                ConsistencyLevelNames.TryParse(result.GetValue(consistency)!, out var level) ? level : Bad<ConsistencyLevel>(problems, "--consistency", ConsistencyLevelNames.All),
                result.GetValue(connections),
                result.GetValue(inFlight),
                ParseRate(problems, result.GetValue(rate)!),
                TimeSpan.FromSeconds(result.GetValue(seconds)),
                TimeSpan.FromSeconds(result.GetValue(warmup)),
                result.GetValue(valueBytes),
                result.GetValue(rows),
                result.GetValue(leaderBased),
                result.GetValue(contact)!) { Credentials = Login(server, result, problems) };
            if (result.GetValue(limit) && (settings.LeaderBased || settings.Workload.Checked() is not null))
            {
                problems.Add("--limit works only with the write, read and mixed workloads, and has no keyspace: its nodes store nothing");
            }

            if (settings.Workload == BenchWorkload.Count && (settings.LeaderBased || result.GetValue(limit)))
            {
                problems.Add("--workload count needs a leaderless keyspace: only those have counters");
            }

            if (problems.Count > 0)
            {
                problems.ForEach(problem => Console.Error.WriteLine($"coterie: {problem}"));
                return ExitCodes.Usage;
            }

            var output = new BenchOutput(result.GetValue(json));
            return await (result.GetValue(limit) ? LimitBench.RunAsync(settings, output, cancellationToken)
                : settings.Workload.Checked() is { } kind ? CheckedBench.RunAsync(settings, kind, output, cancellationToken)
                : ClusterBench.RunAsync(settings, output, cancellationToken));
        });
        return command;
    }

    private static CqlCredentials? Login(ServerOptions server, ParseResult result, List<string> problems)
    {
        try
        {
            return server.ReadLogin(result);
        }
        catch (FormatException e)
        {
            problems.Add(e.Message);
            return null;
        }
    }

    private static double? ParseRate(List<string> problems, string text) =>
        text == Max ? null
        : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var rate)
            && rate is >= 0.1 and <= 100_000_000 ? rate
        : Bad<double?>(problems, "--rate", $"a number from 0.1 to 100000000, or {Max}");

    private static T? Bad<T>(List<string> problems, string option, string expected)
    {
        problems.Add($"{option} must be one of: {expected}");
        return default;
    }
}
