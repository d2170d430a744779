using Coterie.Model.Feeds;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata;

/// <summary>
/// The metadata change that records a rollback, and gives all feeds a break. Every node that starts on the snapshot proposes it, and only
/// the first proposal has an effect.
/// </summary>
public sealed record RecordRollback(Rollback Rollback) : MetadataChange
{
    public static FormatLevel Since { get; } = new(12);

    public override FormatLevel LeastLevel => Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        new RecordRollback(Rollback with { Time = Math.Max(now.ToUnixTimeMilliseconds(), Rollback.Previous + 1) });

    internal ChangeOutcome ApplyTo(ClusterMetadata next)
    {
        var isValid = Rollback.Time > Rollback.Previous && Rollback.Time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        if (!isValid || Rollback.Previous != next.Rollback.Time)
        {
            return ChangeOutcome.NothingToDo(next);
        }

        var breaks = BreakFeeds.Of(next) with { Time = DateTimeOffset.FromUnixTimeMilliseconds(Rollback.Time) };
        return ChangeOutcome.Done(RollbackTransition.Apply(next, breaks) with { Rollback = Rollback with { Epoch = next.Epoch } });
    }
}
