using System.Buffers;
using System.Collections;
using System.Reflection;
using System.Text;
using Coterie.Dynamo.Tables;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Swarm;

/// <summary>
/// Counts as situations the metadata changes, table options and kinds of table that a run really uses. <see cref="All"/> takes their names
/// from the product's types, so a test fails for a new one until the swarm chooses it.
/// </summary>
public sealed class MetadataUse(SimulatedCluster cluster)
{
    private const int EntryIdBytes = 16;

    private static readonly TimeSpan WatchedEvery = TimeSpan.FromSeconds(1);
    private static readonly PropertyInfo[] Options = typeof(TableOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance);

    private Epoch _seen;

    public static IEnumerable<string> All =>
    [
        .. typeof(MetadataChange).Assembly.GetTypes()
            .Where(static type => type.IsSubclassOf(typeof(MetadataChange)) && !type.IsAbstract).Select(ChangeOf),
        .. Options.SelectMany(static option => option.PropertyType.IsEnum
            ? Enum.GetValues(option.PropertyType).Cast<object>().Select(value => OptionOf(option, value))
            : [OptionOf(option, null)]),
        .. Enum.GetValues<KeyspaceConsistency>().Select(static kind => KindOf(kind)),
        .. Enum.GetValues<TableMode>().Select(static mode => KindOf(mode)),
        KindOf("counters"),
    ];

    /// <summary>Observes now, and again every second.</summary>
    public void Watch()
    {
        Observe();
        cluster.Simulation.Network.After(WatchedEvery, Watch);
    }

    /// <summary>Counts what is new in the newest metadata.</summary>
    public void Observe()
    {
        var newest = cluster.Nodes.Where(static node => node.IsServing).MaxBy(static node => node.LastMetadata.Epoch.Value);
        if (newest is { LastMetadata: var metadata } && metadata.Epoch != _seen)
        {
            foreach (var name in ChangesUpTo(metadata.Epoch, newest.Engine!).Concat(TablesOf(metadata)))
            {
                cluster.Probes.Hit(name, cluster.Probes[name] == 0 ? 1 : 0);
            }

            _seen = metadata.Epoch;
        }
    }

    private static string ChangeOf(Type change) => $"metadata change: {change.Name}";

    private static string OptionOf(PropertyInfo option, object? value) =>
        $"table option: {option.Name}{(value is Enum ? $" {value}" : "")}";

    private static string KindOf(object kind) => $"kind of table: {(kind is TableMode ? "DynamoDB " : "")}{kind}";

    private static IEnumerable<string> TablesOf(ClusterMetadata metadata) =>
    [
        .. from keyspace in metadata.Keyspaces.Values
           from table in keyspace.VisibleTables
           from name in OptionsOf(table.Options).Append(KindOf(table.IsCounter ? "counters" : keyspace.Consistency))
           select name,
        .. new DynamoCatalog(metadata).Tables.Where(static table => !table.Schema.IsCompanion()).Select(static table => KindOf(table.Mode)),
    ];

    private static IEnumerable<string> OptionsOf(TableOptions options) =>
        from option in Options
        let value = option.GetValue(options)
        where value is Enum || (value is ICollection all ? all.Count > 0 : !Equals(value, option.GetValue(TableOptions.Default)))
        select OptionOf(option, value);

    /// <summary>Reads the new entries from a node's log. A takeover has no entry there, and shows as a jump of the epoch.</summary>
    private IEnumerable<string> ChangesUpTo(Epoch last, IStorageEngine engine)
    {
        if (TakeOver.IsBetween(_seen, last))
        {
            yield return ChangeOf(typeof(TakeOver));
        }

        // After a rollback, the epochs up to the last one have other entries.
        for (var epoch = last; epoch.Value > (last < _seen ? 0 : _seen.Value); epoch = new Epoch(epoch.Value - 1))
        {
            var entry = new ArrayBufferWriter<byte>();
            if (engine.Get(StorageArea.Local, Encoding.UTF8.GetBytes($"metadata/log/{epoch}"), entry, cachedOnly: false) != GetResult.Found)
            {
                yield break;
            }

            yield return ChangeOf(MetadataCodec.DecodeChange(entry.WrittenSpan[EntryIdBytes..]).GetType());
        }
    }
}
