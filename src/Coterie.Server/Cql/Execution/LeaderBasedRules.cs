using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Execution;

/// <summary>The restrictions of leader-based keyspaces, whose writes are ordered by the log of a single Raft group.</summary>
internal static class LeaderBasedRules
{
    private const string Timestamps = "USING TIMESTAMP is not possible in leader-based keyspace {0}: its writes are ordered by their leader";

    public static void CheckStatement(KeyspaceSchema keyspace, bool givesTimestamp)
    {
        if (keyspace.IsLeaderBased && givesTimestamp)
        {
            throw ClientErrorException.Invalid(Text(Timestamps, keyspace.Name));
        }
    }

    public static void CheckTimestamp(ClusterMetadata metadata, BatchPlan batch, bool givesTimestamp)
    {
        foreach (var (plan, _) in batch.Statements)
        {
            CheckStatement(ModificationExecutor.KeyspaceOf(metadata, plan.Table.Keyspace), givesTimestamp);
        }
    }

    /// <summary>Whether a batch needs write intents, because it spans leader-based partitions (<see cref="LeaderBatches"/>).</summary>
    /// <exception cref="ClientErrorException">It mixes keyspace kinds, or needs intents but is unlogged or too large.</exception>
    public static bool NeedsIntents(ClusterMetadata metadata, MutationSet mutations, bool isLogged)
    {
        var leaderBased = 0;
        string? name = null;
        for (var i = 0; i < mutations.Count; i++)
        {
            var keyspace = ModificationExecutor.KeyspaceOf(metadata, mutations.Table(i).Keyspace);
            leaderBased += keyspace.IsLeaderBased ? 1 : 0;
            name = keyspace.IsLeaderBased ? keyspace.Name : name;
        }

        if (leaderBased > 0 && leaderBased < mutations.Count)
        {
            throw ClientErrorException.Invalid($"A batch cannot write to leader-based keyspace {name} and to a leaderless one: it would be atomic in neither");
        }

        return leaderBased > 1 && (IntentProblem(mutations, isLogged) is not { } problem
            ? true
            : throw ClientErrorException.Invalid($"A batch in leader-based keyspace {name} can write to one partition only, {problem}"));
    }

    private static string? IntentProblem(MutationSet mutations, bool isLogged)
    {
        var parts = Enumerable.Range(0, mutations.Count).ToList();
        return !isLogged ? "unless it is logged"
            : parts.Exists(i => mutations.Encoded(i).Length > Limits.HeldMutationBytesMax) ? $"if it writes more than {Limits.HeldMutationBytesMax} bytes to one"
            : parts.Sum(i => (long)mutations.Encoded(i).Length) > Limits.BatchRecordBytesMax ? $"if it has more than {Limits.BatchRecordBytesMax} bytes"
            : parts.Exists(i => !mutations.Table(i).CanBeHeld) ? "if a table has had as many columns as there can be"
            : null;
    }

    private static string Text(string format, string keyspace) => string.Format(System.Globalization.CultureInfo.InvariantCulture, format, keyspace);
}
