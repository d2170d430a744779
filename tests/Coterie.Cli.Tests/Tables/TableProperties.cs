using System.Collections;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Cli.Tests.Tables;

/// <summary>Lists the settings in a table's metadata by reflection, so that a new one is compared without being named here.</summary>
internal static class TableProperties
{
    /// <summary>
    /// The properties that hold state or contents rather than settings. Options that Coterie accepts but ignores are compared
    /// through DESCRIBE instead.
    /// </summary>
    private static readonly Dictionary<Type, string[]> NotSettings = new()
    {
        [typeof(KeyspaceSchema)] = ["Name", "Tables", "Types", "Dropped", "DroppedAt", "Replication", "PendingReplication"],
        [typeof(TableOptions)] = ["Extra"],
        [typeof(FeedOptions)] = ["Id", "Period", "Offset"],
        [typeof(IndexSchema)] = ["StorageId"],
        [typeof(ItemTable)] = ["Version", "Generation", "Filled", "Settled"],
        [typeof(ItemIndex)] = ["Generation"],
        [typeof(ItemStream)] = ["CreatedAt", "SettledAt", "Ends"],
    };

    public static IEnumerable<(string Name, string Value)> Of(object settings) =>
        from property in settings.GetType().GetProperties()
        where property.CanWrite && NotSettings.GetValueOrDefault(settings.GetType())?.Contains(property.Name) != true
        select ($"{settings.GetType().Name}.{property.Name}", Text(property.GetValue(settings)));

    public static string Text(object? value) => value switch
    {
        null or string => $"{value}",
        IEnumerable many => $"[{string.Join(", ", many.Cast<object>().Select(Text))}]",
        _ when value.GetType().IsClass => string.Join(", ", Of(value)),
        _ => $"{value}",
    };
}
