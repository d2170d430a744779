using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Quorum;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>The requirement of a trial's reads or writes: a consistency level, or a replica count that overrides it.</summary>
/// <param name="Required">The replica count; 0 to use the level.</param>
internal readonly record struct TrialSide(ConsistencyLevel Level, int Required)
{
    /// <summary>Waits for every replica. Used to measure delays, since a replica that has not replied yields no sample.</summary>
    public static TrialSide All { get; } = new(ConsistencyLevel.All, 0);

    public static TrialSide Of(QuorumSide side) => side.Level is { } level
        ? new TrialSide(level, 0)
        : new TrialSide(ConsistencyLevel.Quorum, side.Quorum.Requirement.Count);
}

/// <summary>
/// A trial's plan, fixed before it starts: a temporary keyspace with the chosen replication, the coordinators of writes and reads, and how
/// long each read waits after its write.
/// </summary>
/// <param name="Writers">The coordinators of writes, used round-robin.</param>
/// <param name="Readers">The coordinators of reads, used round-robin.</param>
internal sealed record TrialPlan(
    QuorumQuestion Question, string Keyspace, string Replication, IReadOnlyList<TrialNode> Writers, IReadOnlyList<TrialNode> Readers, int Trials)
{
    public const string KeyspacePrefix = "coterie_trial_";

    /// <summary>The golden ratio minus 1. Its multiples modulo 1 are evenly spread, even the first few.</summary>
    private const double Golden = 0.6180339887498949;

    /// <summary>The node that is cut off from the others while the setting is tried; null for none.</summary>
    public string? CutOff { get; init; }

    public TrialSide Write => TrialSide.Of(Question.Write);

    public TrialSide Read => TrialSide.Of(Question.Read);

    public string KeyspaceDefinition => $"CREATE KEYSPACE {Keyspace} WITH replication = {Replication}";

    public string TableDefinition =>
        $"CREATE TABLE {Keyspace}.t (id int PRIMARY KEY, v int) WITH comment = 'A trial of the console, removed when it ends'";

    public string Removal => RemovalOf(Keyspace);

    /// <param name="question">The setting to try. Its delays and dead replicas apply only to the model, and are ignored.</param>
    /// <param name="nodes">All nodes of the cluster.</param>
    /// <param name="trials">The number of write-read pairs; 0 only measures the delays.</param>
    /// <param name="problem">A sentence saying why the setting cannot be tried; null if it can.</param>
    public static TrialPlan? Make(QuorumQuestion question, IReadOnlyList<TrialNode> nodes, int trials, DateTimeOffset now, out string? problem)
    {
        problem = trials is < 0 or > TrialLimits.TrialsMax
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"The number of trials must be from 0 to {Figures.Count(TrialLimits.TrialsMax)}, not {trials}.")
            : null;
        var names = problem is null ? NamesOf(question.Layout, nodes, out problem) : null;
        if (names is null)
        {
            return null;
        }

        var writers = Coordinators(nodes, names[question.Write.Quorum.Datacenter]);
        var readers = Coordinators(nodes, names[question.Read.Quorum.Datacenter]);
        if (writers.Count == 0 || readers.Count == 0)
        {
            problem = $"No node is up in {names[writers.Count == 0 ? question.Write.Quorum.Datacenter : question.Read.Quorum.Datacenter]}, so there is no coordinator.";
            return null;
        }

        var replicas = question.Layout.Datacenters.Select((one, index) => $"'{names[index].Replace("'", "''", StringComparison.Ordinal)}': {one.Replicas}");
        return new TrialPlan(
            question,
            KeyspacePrefix + now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture),
            $"{{'class': 'NetworkTopologyStrategy', {string.Join(", ", replicas)}}}",
            writers,
            readers,
            trials);
    }

    /// <summary>
    /// Plans a trial whose reads are stale. Every node of a data centre has a copy. One is cut off and takes the writes at ONE, and the
    /// others take the reads at ONE.
    /// </summary>
    /// <inheritdoc cref="Make"/>
    public static TrialPlan? MakeWithCut(IReadOnlyList<TrialNode> nodes, DateTimeOffset now, out string? problem)
    {
        var replicas = nodes.GroupBy(static node => node.Datacenter, StringComparer.Ordinal)
            .OrderBy(static datacenter => datacenter.Key, StringComparer.Ordinal)
            .FirstOrDefault(static datacenter => datacenter.Count() is >= 2 and <= ReplicaLayout.ReplicasPerDatacenterMax)
            ?.OrderBy(static node => node.Name, StringComparer.Ordinal).ToList();
        var words = new QuorumWords { Replicas = $"{replicas?[0].Datacenter}:{replicas?.Count}", Read = "ONE", Write = "ONE" };
        if (replicas is null || !QuorumQuestion.TryParse(words, out var question, out _))
        {
            problem = $"This needs a data centre with 2 to {ReplicaLayout.ReplicasPerDatacenterMax} nodes.";
            return null;
        }

        return Make(question!, nodes, TrialLimits.TrialsWithCut, now, out problem) is { } plan
            ? plan with { Writers = [replicas[^1]], Readers = replicas[..^1], CutOff = replicas[^1].Name }
            : null;
    }

    public string InsertOf(int id) => string.Create(CultureInfo.InvariantCulture, $"INSERT INTO {Keyspace}.t (id, v) VALUES ({id}, {id})");

    public string SelectOf(int id) => string.Create(CultureInfo.InvariantCulture, $"SELECT v FROM {Keyspace}.t WHERE id = {id}");

    /// <summary>Returns how long a read waits after its write's acknowledgement, in milliseconds. Every third read does not wait, and the other waits are
    /// mostly short, since the chance of a stale read changes fastest right after the write.</summary>
    /// <param name="end">The longest wait of interest.</param>
    public static double WaitOf(int trial, double end)
    {
        var at = trial * Golden % 1;
        return trial % 3 == 0 ? 0 : at * at * Math.Min(end, TrialLimits.WaitMillisecondsMax);
    }

    public static string RemovalOf(string keyspace) => $"DROP KEYSPACE IF EXISTS {keyspace}";

    /// <summary>Whether the keyspace belongs to a trial that must have ended, judging by the start time in its name.</summary>
    public static bool IsLeftover(string keyspace, DateTimeOffset now) =>
        keyspace.StartsWith(KeyspacePrefix, StringComparison.Ordinal)
        && long.TryParse(keyspace.AsSpan(KeyspacePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var began)
        && now.ToUnixTimeMilliseconds() - began > TrialLimits.LeftoverAge.TotalMilliseconds;

    private static List<TrialNode> Coordinators(IReadOnlyList<TrialNode> nodes, string datacenter) =>
        [.. nodes.Where(node => node.Up && node.Datacenter == datacenter).Take(TrialLimits.CoordinatorsMax)];

    /// <summary>Returns the cluster's data centres that match the setting's by name; null if they cannot hold the replicas. If the setting and the cluster each
    /// have one data centre, the names need not match.</summary>
    private static List<string>? NamesOf(ReplicaLayout layout, IReadOnlyList<TrialNode> nodes, out string? problem)
    {
        var sizes = nodes.GroupBy(static node => node.Datacenter, StringComparer.Ordinal).ToDictionary(static one => one.Key, static one => one.Count(), StringComparer.Ordinal);
        var known = string.Join(", ", sizes.OrderBy(static one => one.Key, StringComparer.Ordinal).Select(static one => $"{one.Key} ({Nodes(one.Value)})"));
        var names = new List<string>();
        problem = null;
        foreach (var datacenter in layout.Datacenters)
        {
            var name = layout.Datacenters.Count == 1 && sizes.Count == 1 ? sizes.Keys.Single() : datacenter.Name;
            problem = !sizes.TryGetValue(name, out var size)
                    ? $"The setting has copies in data centre {name}, but this cluster has {known}, so it cannot be tried here."
                : size < datacenter.Replicas
                    ? $"N is {datacenter.Replicas} in {name}, which has {Nodes(size)}. Each copy needs its own node, so N can be at most {size} here."
                : null;
            if (problem is not null)
            {
                return null;
            }

            names.Add(name);
        }

        return names;
    }

    private static string Nodes(int count) => count == 1 ? "1 node" : string.Create(CultureInfo.InvariantCulture, $"{count} nodes");
}
