using System.Collections.Immutable;
using System.Globalization;
using Coterie.Model.Metadata;

namespace Coterie.Model.Schema;

/// <summary>
/// Defines a table option that has an effect. ALTER TABLE, DESCRIBE, <c>system_schema</c>, the console and <c>coterie migrate</c> work from
/// <see cref="All"/>, and CQL accepts no option that is missing there, except the ignored ones of <see cref="TableOptions.Extra"/>.
/// </summary>
/// <param name="Flag">
/// The flag by which a metadata change says that ALTER TABLE sets this option. None if the option's value itself shows whether it was set.
/// </param>
public sealed record TableOption(string Name, GivenOptions Flag)
{
    public static ImmutableArray<TableOption> All { get; } =
    [
        new("comment", GivenOptions.Comment) { Alter = static (now, given) => now with { Comment = given.Comment, Restore = null } },
        new("default_time_to_live", GivenOptions.DefaultTimeToLive)
        {
            Alter = static (now, given) => now with { DefaultTimeToLiveSeconds = given.DefaultTimeToLiveSeconds },
        },
        new("gc_grace_seconds", GivenOptions.GcGrace) { Alter = static (now, given) => now with { GcGrace = given.GcGrace } },
        new("read_repair", GivenOptions.ReadRepair) { Alter = static (now, given) => now with { ReadRepair = given.ReadRepair } },
        new(TableOptions.SpeculativeRetryName, GivenOptions.SpeculativeRetry)
        {
            Alter = static (now, given) =>
                now with { SpeculativeRetry = given.SpeculativeRetry, Extra = now.Extra.Remove(TableOptions.SpeculativeRetryName) },
        },
        new("timestamps", GivenOptions.Timestamps)
        {
            Alter = static (now, given) => now with { Timestamps = given.Timestamps },
            Extension = static options => options.Timestamps == TimestampSource.Server ? "server" : null,
        },
        new("conflicts", GivenOptions.None)
        {
            WhyFixed = "the stored rows have the timestamps of the rule that they were written under. Create another table and copy them",
            Extension = static options => options.Conflicts == ConflictRule.AddWins ? "add_wins" : null,
        },
        new("max_ttl", GivenOptions.None)
        {
            WhyFixed = "replicas sweep deletions by it, even while they are cut off from the others. Create another table",
            Extension = static options =>
                options.MaxTimeToLiveSeconds is > 0 and var seconds ? seconds.ToString(CultureInfo.InvariantCulture) : null,
            IsText = false,
        },
        new("sweep_expired", GivenOptions.None)
        {
            Alter = static (now, given) => given.SweepExpired == ExpirySweep.Unset ? now : now with { SweepExpired = given.SweepExpired },
            Extension = static options => options.SweepExpired switch
            {
                ExpirySweep.Early => "early",
                ExpirySweep.AfterGrace => "after_grace",
                _ => null,
            },
        },
        new("feed", GivenOptions.None)
        {
            Alter = static (now, given) =>
                given.Feed is { } feed ? now with { Feed = now.Feed?.With(feed) ?? (feed.IsOn ? feed : null) } : now,
            Extension = static options => options.Feed is { IsOn: true } feed ? feed.Text : null,
            IsText = false,
        },
    ];

    /// <summary>Why ALTER TABLE cannot change the option; null if it can.</summary>
    public string? WhyFixed { get; private init; }

    /// <summary>
    /// Whether the option is specific to Coterie. Such an option has no column of its own in <c>system_schema.tables</c>, and appears in
    /// the <c>extensions</c> column instead.
    /// </summary>
    public bool IsOwn => Extension is not null;

    /// <summary>Given a table's options and a statement's, returns the table's options with this option taken from the statement.</summary>
    private Func<TableOptions, TableOptions, TableOptions> Alter { get; init; } = static (now, _) => now;

    /// <summary>Returns the value for the <c>extensions</c> column, or null if the option has its default.</summary>
    private Func<TableOptions, string?>? Extension { get; init; }

    /// <summary>Whether CQL gives the value in quotes.</summary>
    private bool IsText { get; init; } = true;

    public static TableOption? Named(string name) => All.FirstOrDefault(option => option.Name == name);

    /// <summary>Those of Coterie's own options that are set, as entries of <c>system_schema.tables.extensions</c>.</summary>
    public static IEnumerable<KeyValuePair<string, string>> ExtensionsOf(TableOptions options) =>
        from option in All
        let value = option.Extension?.Invoke(options)
        where value is not null
        select KeyValuePair.Create(option.Name, value);

    /// <summary>Coterie's own options among a table's extensions, with their values in CQL.</summary>
    public static IEnumerable<(string Name, string Value)> InExtensions(IEnumerable<KeyValuePair<string, string>> extensions) =>
        from option in All
        where option.IsOwn
        join extension in extensions on option.Name equals extension.Key
        select (option.Name, option.IsText ? CqlText.Text(extension.Value) : extension.Value);

    /// <summary>Returns the table's options, overwritten with the options that an ALTER TABLE sets.</summary>
    internal static TableOptions Merge(TableOptions options, SetTableOptions set)
    {
        var given = All.Where(option => set.Given.HasFlag(option.Flag));
        var merged = given.Aggregate(options, (now, option) => option.Alter(now, set.Values));
        return merged with { Extra = merged.Extra.SetItems(set.Values.Extra), Restore = set.Values.Restore ?? merged.Restore };
    }
}
