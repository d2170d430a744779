using System.Collections.Immutable;
using System.Globalization;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Feeds;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Binds the WITH options of CREATE TABLE.</summary>
internal static class TableOptionsBinder
{
    /// <param name="id">The table's id, if it was given.</param>
    public static TableOptions Bind(ImmutableArray<OptionSyntax> options, out Guid? id)
    {
        var bound = TableOptions.Default;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        id = null;
        foreach (var option in options)
        {
            if (!seen.Add(option.Name))
            {
                throw new CqlSyntaxException($"Multiple definition for property '{option.Name}'");
            }

            if (option.Name == "id")
            {
                id = Guid.TryParse(option.Value?.Text, out var guid) ? guid : throw OptionValues.Invalid(option, "a UUID");
                continue;
            }

            bound = Apply(bound, option);
        }

        KeptOptions.CheckTogether(bound.Extra);
        return bound;
    }

    /// <summary>
    /// Binds the options of a new table. With a default TTL it sweeps early, unless it names a grace period. DESCRIBE always names one, so
    /// a table that is created from a description behaves like the original. The default TTL of a table with <c>max_ttl</c> is that
    /// limit, unless it names another.
    /// </summary>
    public static TableOptions BindNew(ImmutableArray<OptionSyntax> options, out Guid? id)
    {
        var bound = Bind(options, out id);
        if (!Names("default_time_to_live"))
        {
            bound = bound with { DefaultTimeToLiveSeconds = bound.MaxTimeToLiveSeconds };
        }

        var sweepsEarly = bound is { DefaultTimeToLiveSeconds: > 0, SweepExpired: ExpirySweep.Unset, Conflicts: ConflictRule.LastWriteWins }
            && !Names("gc_grace_seconds");
        return bound with
        {
            Feed = bound.Feed is { IsOn: true } ? bound.Feed : null,
            SweepExpired = sweepsEarly ? ExpirySweep.Early : bound.SweepExpired,
        };

        bool Names(string name) => options.Any(option => option.Name == name);
    }

    private static TableOptions Apply(TableOptions bound, OptionSyntax option) => TableOption.Named(option.Name)?.Name switch
    {
        "comment" => bound with { Comment = OptionValues.Constant(option) },
        "gc_grace_seconds" => bound with { GcGrace = TimeSpan.FromSeconds(OptionValues.Integer(option, 0)) },
        "default_time_to_live" => bound with { DefaultTimeToLiveSeconds = OptionValues.Integer(option, 0, StampTerms.TimeToLiveSecondsMax) },
        "max_ttl" => bound with { MaxTimeToLiveSeconds = OptionValues.Integer(option, 1, StampTerms.TimeToLiveSecondsMax) },
        "read_repair" => bound with { ReadRepair = ReadRepairOf(option) },
        "timestamps" => bound with { Timestamps = TimestampsOf(option) },
        "conflicts" => bound with { Conflicts = ConflictsOf(option) },
        "sweep_expired" => bound with { SweepExpired = SweepOf(option) },
        "feed" => bound with { Feed = FeedOf(option) },
        TableOptions.SpeculativeRetryName => WithSpeculativeRetry(bound, OptionValues.SpeculativeRetry(option)),
        _ when KeptOptions.TryCheck(option) => bound with { Extra = bound.Extra.SetItem(option.Name, option.Text) },
        _ => throw new CqlSyntaxException($"Unknown property '{option.Name}'"),
    };

    /// <summary>Sets the speculative retry policy. Also stores the option's text for display, if that text cannot be derived from the policy.</summary>
    private static TableOptions WithSpeculativeRetry(TableOptions bound, (SpeculativeRetry Policy, string Shown) retry) => bound with
    {
        SpeculativeRetry = retry.Policy,
        Extra = retry.Shown == RetryPolicyText.Of(retry.Policy) ? bound.Extra : bound.Extra.SetItem(TableOptions.SpeculativeRetryName, $"'{retry.Shown}'"),
    };

    private static ReadRepair ReadRepairOf(OptionSyntax option) => option.Value?.Text.ToUpperInvariant() switch
    {
        "BLOCKING" => ReadRepair.Blocking,
        "ASYNC" => ReadRepair.Async,
        "NONE" => ReadRepair.None,
        _ => throw OptionValues.Invalid(option, "'BLOCKING', 'ASYNC' or 'NONE'"),
    };

    private static ConflictRule ConflictsOf(OptionSyntax option) => option.Value?.Text.ToUpperInvariant() switch
    {
        "LAST_WRITE_WINS" => ConflictRule.LastWriteWins,
        "ADD_WINS" => ConflictRule.AddWins,
        _ => throw OptionValues.Invalid(option, "'last_write_wins' or 'add_wins'"),
    };

    private static ExpirySweep SweepOf(OptionSyntax option) => option.Value?.Text.ToUpperInvariant() switch
    {
        "EARLY" => ExpirySweep.Early,
        "AFTER_GRACE" => ExpirySweep.AfterGrace,
        _ => throw OptionValues.Invalid(option, "'early' or 'after_grace'"),
    };

    private static FeedOptions FeedOf(OptionSyntax option)
    {
        var given = OptionValues.Map(option);
        var feed = new FeedOptions(IsOn: given.Count > 0, Take("shards", Limits.FeedShardsMax), Take("keep_seconds", StampTerms.TimeToLiveSecondsMax));
        return given.Count == 0 ? feed : throw OptionValues.Invalid(option, "a map of 'shards' and 'keep_seconds', or {} for no feed");

        int Take(string name, int greatest) => !given.Remove(name, out var text) ? 0
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= greatest ? number
            : throw OptionValues.Invalid(option, $"valid: '{name}' must be from 1 to {greatest}");
    }

    private static TimestampSource TimestampsOf(OptionSyntax option) => option.Value?.Text.ToUpperInvariant() switch
    {
        "CLIENT" => TimestampSource.Client,
        "SERVER" => TimestampSource.Server,
        _ => throw OptionValues.Invalid(option, "'client' or 'server'"),
    };
}
