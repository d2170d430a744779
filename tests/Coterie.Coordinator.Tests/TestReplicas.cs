using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Tests;

/// <summary>Builds replica sets from a string with one letter per replica, naming its data centre. The coordinator is in data centre "a".</summary>
internal static class TestReplicas
{
    public static ReplicaSet Of(string datacenters) => new(
        [.. datacenters.Select((_, i) => Node(i))], [.. datacenters.Select(letter => letter.ToString())], "a", Strategy(datacenters));

    public static NodeId Node(int number) => new(new Guid(number + 1, 0, 0, new byte[8]));

    public static NetworkTopologyStrategy Strategy(string datacenters) => new(
        System.Collections.Immutable.ImmutableSortedDictionary.CreateRange(
            StringComparer.Ordinal, datacenters.GroupBy(letter => letter).Select(group => KeyValuePair.Create(group.Key.ToString(), group.Count()))));

    public static ReplicaRequirement Requirement(string datacenters, ConsistencyLevel level) =>
        ReplicaCounts.For(level, Strategy(datacenters).ReplicationFactors, "a");

    /// <summary>Parses liveness by slot: a dot is down, anything else is up.</summary>
    public static bool[] Alive(string marks) => [.. marks.Select(mark => mark != '.')];
}
