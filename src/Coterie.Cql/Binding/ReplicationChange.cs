using System.Collections.Immutable;
using System.Globalization;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>
/// Validates the new replication of an ALTER KEYSPACE. It refuses a statement with which Cassandra would silently delete replicas, or
/// ignore the given replication factor.
/// </summary>
internal sealed class ReplicationChange(
    AlterKeyspaceStatement alter, ReplicationStrategy before, ReplicationStrategy after, ClusterMetadata metadata)
{
    private readonly Dictionary<string, string> _given =
        OptionValues.Map(alter.Options.First(static option => option.Name == "replication"));

    /// <summary>The factor of each data centre that has nodes and may have copies.</summary>
    private readonly SortedDictionary<string, int> _old = new(
        metadata.Nodes.Values.Select(static node => node.Datacenter).Distinct()
            .Select(name => KeyValuePair.Create(name, before.FactorsSeenFrom(name).GetValueOrDefault(name)))
            .Where(static one => one.Value > 0).ToDictionary(),
        StringComparer.Ordinal);

    /// <summary>Returns a warning if the statement lowers a factor; otherwise null.</summary>
    /// <exception cref="CqlConfigurationException">The statement does not say what it would do.</exception>
    public string? Check()
    {
        var hasFactor = _given.TryGetValue(KeyspaceOptions.ReplicationFactor, out var text);
        if (after is not NetworkTopologyStrategy { ReplicationFactors: var factors })
        {
            var problem = before is SimpleStrategy ? null
                : !hasFactor ? "gives no replication factor"
                : _old.Count > 1 && Copies(after) < Copies(before) ? "would delete copies in data centres that it does not name"
                : null;
            return problem is null ? LoweredInAll() : throw Refusal(problem, $"'SimpleStrategy', 'replication_factor': {Copies(before)}");
        }

        var unnamed = factors.Keys.Where(name => !_given.ContainsKey(name)).ToList();
        if (_old.Keys.Where(name => !factors.ContainsKey(name) && !_given.ContainsKey(name)).ToList() is [_, ..] omitted)
        {
            throw Refusal(
                $"leaves out {string.Join(", ", omitted)}, whose copies would be deleted. If that is meant, give it the factor 0",
                Topology(factors.SetItems(omitted.Select(name => KeyValuePair.Create(name, _old[name])))));
        }

        if (hasFactor && int.Parse(text!, CultureInfo.InvariantCulture) is var factor
            && unnamed.FindAll(name => factors[name] != factor) is [_, ..] ignoring)
        {
            throw Refusal(
                $"has a replication_factor, which does not change the factor that {string.Join(", ", ignoring)} has already",
                Topology(factors.SetItems(ignoring.Select(name => KeyValuePair.Create(name, factor)))));
        }

        if (!hasFactor && unnamed.FindAll(name => !_old.ContainsKey(name)) is [_, ..] lacking)
        {
            var most = _old.Values.DefaultIfEmpty(1).Max();
            throw Refusal(
                $"gives no factor for {string.Join(", ", lacking)}",
                Topology(factors.SetItems(lacking.Select(name => KeyValuePair.Create(name, most)))));
        }

        var lowered = _old.Where(one => factors.GetValueOrDefault(one.Key) < one.Value)
            .Select(one => $"from {one.Value} to {factors.GetValueOrDefault(one.Key)} in {one.Key}").ToList();
        return before is SimpleStrategy ? LoweredInAll() : lowered.Count > 0 ? Lowered(string.Join(", ", lowered)) : null;
    }

    private static int Copies(ReplicationStrategy strategy) => strategy.FactorsSeenFrom("").Values.Sum();

    /// <summary>Writes the factors, with 0 for the other data centres that have copies now.</summary>
    private string Topology(ImmutableSortedDictionary<string, int> factors) => "'NetworkTopologyStrategy', " + string.Join(
        ", ", factors.Keys.Union(_old.Keys).Select(name => $"{CqlText.Text(name)}: {factors.GetValueOrDefault(name, 0)}"));

    private string? LoweredInAll() => Copies(after) < Copies(before) ? Lowered($"from {Copies(before)} to {Copies(after)}") : null;

    private string Lowered(string change) =>
        $"The replication factor of keyspace '{alter.Name}' is lowered {change}; the other copies will be deleted";

    private CqlConfigurationException Refusal(string problem, string replication) => new(
        $"The statement {problem}. Give every factor, as in: "
        + $"ALTER KEYSPACE {CqlText.Name(alter.Name)} WITH replication = {{'class': {replication}}}");
}
