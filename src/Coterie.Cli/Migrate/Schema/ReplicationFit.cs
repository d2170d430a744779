using System.Globalization;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>Chooses a keyspace's replication factors for the target's data centres, which may differ from the source's.</summary>
/// <param name="datacenters">The number of nodes in each data centre of the target.</param>
/// <param name="chosen">The factors from <c>--replication</c>, by data centre; empty if none were given.</param>
internal sealed class ReplicationFit(IReadOnlyDictionary<string, int> datacenters, IReadOnlyDictionary<string, int> chosen)
{
    private const string EveryDatacenter = "replication_factor";

    /// <exception cref="FormatException">The user must give or correct the factors; the message says how.</exception>
    public IReadOnlyDictionary<string, string> Of(KeyspaceDefinition keyspace)
    {
        var factors = chosen.Count > 0 ? chosen : Fitted(keyspace);
        if (factors.Keys.FirstOrDefault(name => !datacenters.ContainsKey(name)) is { } unknown)
        {
            throw new FormatException($"there is no data centre {unknown} in the target, only {Known}");
        }

        // Cap each factor at the data centre's node count, since there can be no more replicas than nodes. The plus sign makes a
        // factor that is capped, or that nobody chose in the source, rise to three.
        var result = new Dictionary<string, string>(StringComparer.Ordinal) { ["class"] = "NetworkTopologyStrategy" };
        foreach (var (name, factor) in factors)
        {
            var copies = Math.Min(factor, datacenters[name]);
            var wasProvisional = keyspace.Provisional.Any(key => key == name || !keyspace.Replication.ContainsKey(name));
            var isProvisional = copies < ProvisionalFactors.Goal && (copies < factor || (wasProvisional && chosen.Count == 0));
            result[name] = copies.ToString(CultureInfo.InvariantCulture) + (isProvisional ? "+" : "");
        }

        return result;
    }

    private string Known => string.Join(", ", datacenters.Keys.Order(StringComparer.Ordinal));

    private Dictionary<string, int> Fitted(KeyspaceDefinition keyspace)
    {
        // A factor with transient replicas has the form 3/1: three replicas, of which one is transient.
        var factors = keyspace.Replication.Where(static pair => pair.Key != "class")
            .ToDictionary(static pair => pair.Key, static pair => int.Parse(pair.Value.Split('/')[0], CultureInfo.InvariantCulture), StringComparer.Ordinal);
        var most = factors.Values.DefaultIfEmpty(1).Max();
        var isForEach = factors.Keys.All(static name => name == EveryDatacenter) &&
            keyspace.Replication.GetValueOrDefault("class", "").EndsWith("NetworkTopologyStrategy", StringComparison.Ordinal);
        return datacenters.Count == 1 || isForEach
            ? datacenters.Keys.ToDictionary(static name => name, _ => most, StringComparer.Ordinal)
            : factors.Count > 0 && factors.Keys.All(datacenters.ContainsKey) ? factors
            : throw new FormatException(
                $"the target has the data centres {Known}, and the keyspace {keyspace.Name} does not name them: " +
                $"say how many copies each gets, as in --replication {datacenters.Keys.Order(StringComparer.Ordinal).First()}:3");
    }
}
