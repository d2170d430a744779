using System.Collections.Immutable;
using System.Globalization;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>The WITH options of CREATE and ALTER KEYSPACE. An option that is not given is null.</summary>
internal sealed record KeyspaceOptions(ReplicationStrategy? Replication, bool? DurableWrites, KeyspaceConsistency? Consistency)
{
    public const string ReplicationFactor = "replication_factor";

    private const string LocatorPrefix = "org.apache.cassandra.locator.";

    /// <summary>The factor of a data centre for which ALTER KEYSPACE has none. <see cref="ReplicationChange"/> then refuses it.</summary>
    private const int DefaultFactor = 1;

    /// <summary>Follows a factor of a new keyspace that is to rise to three, as in <c>'dc1': '1+'</c>.</summary>
    private const char ProvisionalSign = '+';

    /// <summary>Returns the factor of a data centre, or of the whole cluster for null.</summary>
    /// <param name="text">The value that the statement gives under <paramref name="key"/>; null if it gives none.</param>
    private delegate int FactorReader(string? datacenter, string? text, string key);

    /// <summary>The data centres for which a new keyspace has no factor, or one with <see cref="ProvisionalSign"/>.</summary>
    public ImmutableSortedSet<string> Provisional { get; init; } = ProvisionalFactors.None;

    /// <param name="before">
    /// The replication that ALTER KEYSPACE replaces, which supplies some factors, as in Cassandra. Null for a new keyspace.
    /// </param>
    public static KeyspaceOptions Bind(ImmutableArray<OptionSyntax> options, ClusterMetadata metadata, ReplicationStrategy? before = null)
    {
        var bound = new KeyspaceOptions(null, null, null);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var option in options)
        {
            if (!seen.Add(option.Name))
            {
                throw new CqlSyntaxException($"Multiple definition for property '{option.Name}'");
            }

            bound = option.Name switch
            {
                "replication" => bound.WithReplication(option, metadata, before),
                "durable_writes" => bound with { DurableWrites = OptionValues.Boolean(option) },
                "consistency" => bound with { Consistency = BindConsistency(option) },
                _ => throw new CqlSyntaxException($"Unknown property '{option.Name}'"),
            };
        }

        return bound;
    }

    /// <summary>Refuses copies in a data centre that has no nodes.</summary>
    public void CheckDatacenters(ClusterMetadata metadata)
    {
        if (Replication is NetworkTopologyStrategy topology && metadata.IsBootstrapped
            && topology.ReplicationFactors.Keys.Except(metadata.Nodes.Values.Select(static node => node.Datacenter)).FirstOrDefault()
                is { } unknown)
        {
            throw new CqlConfigurationException(
                $"Unrecognized strategy option {{{unknown}}} passed to NetworkTopologyStrategy: there is no such data centre");
        }
    }

    private static KeyspaceConsistency BindConsistency(OptionSyntax option) => option.Value?.Text switch
    {
        "eventual" => KeyspaceConsistency.Eventual,
        "global" => KeyspaceConsistency.Global,
        _ => throw new CqlConfigurationException($"Invalid value for consistency: {option.Text} is neither 'eventual' nor 'global'"),
    };

    private KeyspaceOptions WithReplication(OptionSyntax option, ClusterMetadata metadata, ReplicationStrategy? before)
    {
        var map = new SortedDictionary<string, string>(OptionValues.Map(option), StringComparer.Ordinal);
        if (!map.Remove("class", out var strategy))
        {
            throw new CqlConfigurationException("Missing replication strategy class");
        }

        var name = strategy.StartsWith(LocatorPrefix, StringComparison.Ordinal) ? strategy[LocatorPrefix.Length..] : strategy;
        var provisional = new HashSet<string>(StringComparer.Ordinal);
        ReplicationStrategy replication = name switch
        {
            "SimpleStrategy" => Simple(map, FactorIn),
            "NetworkTopologyStrategy" => NetworkTopology(map, metadata, FactorIn, before as NetworkTopologyStrategy),
            "LocalStrategy" => throw new CqlInvalidException("Unable to use given strategy class: LocalStrategy is reserved for internal use"),
            _ => throw new CqlConfigurationException($"Replication strategy class '{strategy}' is not supported"),
        };
        return this with { Replication = replication, Provisional = ProvisionalFactors.Among(provisional, replication) };

        int FactorIn(string? datacenter, string? text, string key)
        {
            if (before is not null)
            {
                return text is null ? (before as SimpleStrategy)?.ReplicationFactor ?? DefaultFactor : Factor(text, key);
            }

            if (text is not (null or [.., ProvisionalSign]))
            {
                return Factor(text, key);
            }

            provisional.Add(datacenter ?? ProvisionalFactors.Anywhere);
            return text is null ? ProvisionalFactors.Initial(metadata, datacenter) : Factor(text[..^1], key);
        }
    }

    private static SimpleStrategy Simple(SortedDictionary<string, string> map, FactorReader factorIn)
    {
        if (map.Keys.FirstOrDefault(k => k != ReplicationFactor) is { } unknown)
        {
            throw new CqlConfigurationException($"Unrecognized strategy option {{{unknown}}} passed to SimpleStrategy");
        }

        return new SimpleStrategy(factorIn(datacenter: null, map.GetValueOrDefault(ReplicationFactor), ReplicationFactor));
    }

    /// <summary>
    /// As in Cassandra, replication_factor applies to every data centre that is not named and has no factor yet, and the others keep
    /// theirs. A map that names data centres and has no replication_factor excludes all others. A factor of 0 excludes one too.
    /// </summary>
    private static NetworkTopologyStrategy NetworkTopology(
        SortedDictionary<string, string> map, ClusterMetadata metadata, FactorReader factorIn, NetworkTopologyStrategy? before)
    {
        var datacenters = new SortedSet<string>(metadata.Nodes.Values.Select(n => n.Datacenter), StringComparer.Ordinal);
        var factors = ImmutableSortedDictionary.CreateBuilder<string, int>(StringComparer.Ordinal);
        var isEmpty = map.Count == 0;
        if (map.Remove(ReplicationFactor, out var everywhere) || isEmpty)
        {
            // The factor must be valid even if every data centre has its own.
            factorIn(datacenter: null, everywhere, ReplicationFactor);
            foreach (var datacenter in datacenters.Except(map.Keys))
            {
                var factor = factorIn(datacenter, everywhere, ReplicationFactor);
                factors[datacenter] = before?.ReplicationFactors.GetValueOrDefault(datacenter, factor) ?? factor;
            }
        }

        foreach (var (datacenter, factor) in map.Where(static pair => pair.Value != "0"))
        {
            factors.Add(datacenter, factorIn(datacenter, factor, datacenter));
        }

        return factors.Count > 0
            ? new NetworkTopologyStrategy(factors.ToImmutable())
            : throw new CqlConfigurationException("Configuration for at least one datacenter must be present");
    }

    private static int Factor(string text, string option) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var factor) && factor is >= 1 and <= Limits.ReplicationFactorMax
            ? factor
            : throw new CqlConfigurationException($"Replication factor must be a number from 1 to {Limits.ReplicationFactorMax}; found {text} for {option}");
}
