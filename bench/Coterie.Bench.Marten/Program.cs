using System.Globalization;
using Coterie.Bench;

// bench/compare/marten.sh [SECONDS [STORE ...]]
// SECONDS is the warm-up of Coterie's nodes, which compile their hot code again. PostgreSQL only has caches to fill.
var warmUp = TimeSpan.FromSeconds(args is [var seconds, ..] ? int.Parse(seconds, CultureInfo.InvariantCulture) : 48);
(string Name, Func<Task<IComparedStore>> Start, TimeSpan WarmUp)[] stores =
[
    ("leaderless", static () => CoterieStore.StartAsync(isLeaderBased: false), warmUp),
    ("leader-based", static () => CoterieStore.StartAsync(isLeaderBased: true), warmUp),
    ("marten", static () => MartenStore.StartAsync(polling: null), warmUp / 8),
    ("marten-10ms", static () => MartenStore.StartAsync(TimeSpan.FromMilliseconds(10)), warmUp / 8),
];
(string Name, Func<Costs, double> Figure, string Rival)[] rows =
[
    ("CPU time for an append", static costs => costs.Append, "marten"),
    ("CPU time to load 100 events", static costs => costs.Load, "marten"),
    ("CPU time for an append, at 16 a second with a subscriber", static costs => costs.FollowedAppend, "marten-10ms"),
    ("from append to handler, median", static costs => costs.Delay, "marten-10ms"),
];
if (args.Skip(1).Except(stores.Select(static store => store.Name)).Any())
{
    Console.Error.WriteLine($"stores: {string.Join(", ", stores.Select(static store => store.Name))}");
    return 64;
}

var results = new OrderedDictionary<string, Costs>();
foreach (var (name, start, time) in stores.Where(store => args.Length < 2 || args.Contains(store.Name)))
{
    Console.WriteLine(name);
    await using var store = await start();
    results[name] = await new Measurement(store).RunAsync(time);
}

Console.WriteLine($"\n| ms | {string.Join(" | ", results.Keys)} |\n|---|{string.Concat(results.Select(static _ => "---:|"))}");
foreach (var (name, figure, _) in rows)
{
    var cells = results.Values.Select(figure).Select(static ms => ms < 3 ? $"{ms:F2}" : $"{ms:F1}");
    Console.WriteLine($"| {name} | {string.Join(" | ", cells)} |");
}

Console.WriteLine();
foreach (var (name, figure, rival) in rows.Where(row => results.ContainsKey(row.Rival)))
{
    foreach (var (store, costs) in results.Where(static result => !result.Key.StartsWith("marten", StringComparison.Ordinal)))
    {
        Verdict.AtMost($"{name}, {store} against {rival}", figure(costs) / figure(results[rival]), aim: 1);
    }
}

return 0;
