using System.Numerics;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>
/// A model of three replicas of one partition. A value is written at hour 0 and deleted later. Messages arrive at any time, twice or never.
/// Merging, sweeping, cuts and age checks use the product's code. The grace period and the clock skew are one hour each.
/// </summary>
internal sealed class World(Scene scene, Rule leftOut)
{
    public const int Replicas = 3;
    private const long Hour = 60_000;
    private const int ValueCoordinator = 0;
    private const int DeleteCoordinator = 1;
    private const int WrongHour = 10;
    private const int ResetHour = 1;
    private const int LongGraceHours = 10;
    private const int MaxTtlHours = 2;

    private static readonly TableOptions OrdinaryTable = new() { GcGrace = TimeSpan.FromMilliseconds(Hour) };

    private static readonly TableOptions EarlyTable = new()
    {
        GcGrace = TimeSpan.FromMilliseconds(LongGraceHours * Hour),
        DefaultTimeToLiveSeconds = 1,
        SweepExpired = ExpirySweep.Early,
    };

    private readonly DataTable _data = new();

    public DataTable Data => _data;

    private DeletionRules Rules { get; } = RulesOf(scene, skewHours: 1);

    private int ValueFormed => scene.FastClock ? 1 : scene.ValueFormed;

    /// <summary>The value that is deleted.</summary>
    private Data Value => field ??= !scene.Timed || leftOut == Rule.TimedNeedsTtl
        ? _data.Value(DataTable.DeletedValue)
        : _data.Value(DataTable.DeletedValue, Time(ValueFormed + (leftOut == Rule.TimedNeverChanges ? LongGraceHours : MaxTtlHours)));

    public State Start()
    {
        var fresh = new Replica(_data.Nothing, GroupDeletes.Of(Replicas), 0, 0, Waits: false);
        return new State(fresh, fresh, fresh)
        {
            ReadRepairs = scene.ReadRepairs,
            Broken = scene.Broken,
            Losses = scene.Losses,
            HoldsBatch = scene.Batch,
            HoldsProposal = scene.Proposal,
        };
    }

    /// <summary>Every possible successor state, with a description of the step.</summary>
    public IEnumerable<(string What, State State)> Next(State state)
    {
        // If every replica misses a reset for longer than the grace period, only the age check protects them. That needs running clocks.
        var isResetMissed = scene.Reset && state.Hour == ResetHour && !(state[0].IsReset || state[1].IsReset || state[2].IsReset);
        if (scene.Hours.FirstOrDefault(hour => hour > state.Hour) is var later and > 0 && !(isResetMissed && scene.StoppedClock))
        {
            yield return ($"it gets {later}", Later(state, later - state.Hour));
        }

        foreach (var next in Writes(state).Concat(ReadRepairs(state)).Concat(Exchanges(state)).Concat(Underway(state)))
        {
            yield return next;
        }

        for (var replica = 0; replica < Replicas; replica++)
        {
            if (Sweep(state, replica) is { } swept)
            {
                yield return ($"{replica} sweeps", swept);
            }

            if (scene.Timed)
            {
                yield return ($"{replica} moves its horizon by time", AdvanceByTime(state, replica));
            }

            if (scene.Reset && state.Hour >= ResetHour)
            {
                yield return ($"{replica} applies the reset", Reset(state, replica));
            }

            // Only one replica loses its store, since the replicas are symmetric. The loss matters only if it has the delete or the delete has been swept.
            var mayLose = state.Losses > 0 && replica == DeleteCoordinator && state[replica].IsReset == scene.Reset;
            if (mayLose && (state[replica].Data.HasDelete || state.Swept))
            {
                yield return ($"{replica} loses its store", Lose(state, replica));
            }
        }
    }

    /// <summary>Describes the invariant that the state violates; null if there is none.</summary>
    public string? Wrong(State state)
    {
        var isInGrace = scene.Early && state.Hour <= LongGraceHours;
        if (isInGrace && state.Swept && scene.Shape != DeleteShape.Expiry)
        {
            return "a tombstone was swept within its grace period";
        }

        if (isInGrace && state.HoldsBatch && Enumerable.Range(0, Replicas).Any(i => Deliver(state, i, _data.Nothing, ValueFormed) is null))
        {
            return "a logged batch is refused within the grace period";
        }

        if (state.HoldsProposal && IsProposalRefused(state))
        {
            return "a decided conditional write is refused";
        }

        // The slowest clock shows the state's hour.
        var now = state.Hour * Hour;
        for (var i = 0; i < Replicas; i++)
        {
            if (state.Swept && state[i].Data.ShowsDeletedUntil > now)
            {
                return $"the delete has been swept, and the value is visible at {i}";
            }

            if (state[i].IsReset && (state[i].Floor > state.Hour || state[i].Group.RefusesRepair(state[i].Group.Horizon)))
            {
                return $"after the reset, {i} still refuses new writes or repairs";
            }

            for (var j = i + 1; j < Replicas && BitOperations.PopCount((uint)state.Acknowledged) >= 2; j++)
            {
                if (Answers(state[i]) && Answers(state[j]) && _data.Merge(Seen(state[i]), Seen(state[j])).ShowsDeletedUntil > now)
                {
                    return $"the delete was acknowledged, and a read of {i} and {j} finds the value";
                }
            }
        }

        return null;
    }

    public State? Sweep(State state, int replica)
    {
        var before = state[replica];
        var horizon = before.Group.Horizon;
        var after = _data.WithRowSwept(before.Data, horizon);
        if (ReferenceEquals(after, before.Data) || leftOut == Rule.OuterLast)
        {
            after = _data.WithoutHeader(before.Data, horizon);
        }

        if (ReferenceEquals(after, before.Data))
        {
            return null;
        }

        var group = leftOut == Rule.NoteSweep ? before.Group : before.Group.Sweeping();
        return state.With(replica, before with { Data = after, Group = group }) with { Swept = state.Swept || (before.Data.HasDelete && !after.HasDelete) };
    }

    /// <summary>Runs one whole exchange, without faults and without skipping rows.</summary>
    public State ExchangeWhole(State state, int driver, int peer, out bool sent)
    {
        var begun = Begin(state, driver, peer, MayBeEarly(state));
        var session = begun.Session!;
        var ofDriver = Sendable(begun[driver], session);
        var ofPeer = Sendable(begun[peer], session);
        sent = !ReferenceEquals(ofDriver, ofPeer);
        session = session with { ReadOfDriver = ofDriver, ReadOfPeer = ofPeer };
        begun = Arrive(begun with { Session = session }, atPeer: true) ?? throw new InvalidOperationException("refused in an undisturbed exchange");
        begun = Arrive(begun, atPeer: false) ?? throw new InvalidOperationException("refused in an undisturbed exchange");
        return End(begun);
    }

    public static State Later(State state, int hours) => state with
    {
        Hour = state.Hour + hours,
        First = state.First with { Waits = false },
        Second = state.Second with { Waits = false },
        Third = state.Third with { Waits = false },
    };

    public State ResetAll(State state) => scene.Reset ? Enumerable.Range(0, Replicas).Aggregate(state, Reset) : state;

    private static DeletionRules RulesOf(Scene scene, int skewHours)
    {
        var options = scene.Early ? EarlyTable : OrdinaryTable;
        var grace = scene.Early ? options.GcGrace : TimeSpan.FromMilliseconds(MaxTtlHours * Hour);
        options = scene.Timed ? options with { GcGrace = grace, MaxTimeToLiveSeconds = (int)(MaxTtlHours * Hour / 1000) } : options;
        return DeletionRules.Of(new TableSchema("k", "t", Guid.Empty, default, [], options), TimeSpan.FromMilliseconds(skewHours * Hour));
    }

    private State AdvanceByTime(State state, int replica)
    {
        var before = state[replica];
        var now = Time(leftOut == Rule.TimedNeedsConfirmedTime ? WrongHour : Clock(state, replica));
        var (horizon, floor) = (leftOut == Rule.TimedSkews ? RulesOf(scene, skewHours: 0) : Rules).BoundsByTime(now);
        return state.With(replica, before with { Group = before.Group.Reached(horizon), Floor = Math.Max(before.Floor, floor.Milliseconds / Hour) });
    }

    /// <summary>The check of <c>WriteRule</c> for the commit of an accepted proposal.</summary>
    private bool IsProposalRefused(State state) =>
        (leftOut == Rule.TimedAppliesProposals || !Rules.HasExpired(Time(ValueFormed), Clock(state, ValueCoordinator) * Hour))
        && Rules.IsBehindHorizon(Time(ValueFormed), state[ValueCoordinator].Group);

    private State Reset(State state, int replica)
    {
        var before = state[replica];
        if (before.IsReset && leftOut != Rule.ResetOnce)
        {
            return state;
        }

        var hasLost = before.Group.IsIncomplete && leftOut != Rule.ResetFloorOfLostStore;
        var floor = new FloorReset(new Epoch(1), Time(ResetHour)).FloorAfter(Time(before.Floor), hasLost);
        var group = before.Group.Reset();
        var after = before with { Group = group, Floor = floor.Milliseconds / Hour, IsReset = true };
        return state.With(replica, leftOut switch
        {
            Rule.ResetLowersFloor => after with { Floor = before.Floor },
            Rule.ResetKeepsPast => after with { Floor = 0 },
            Rule.ResetVoidsCuts => after with { Group = group with { Cuts = before.Group.Cuts } },
            Rule.ResetVoidsHorizon => after with { Group = group with { Horizon = before.Group.Horizon } },
            Rule.ResetVoidsSwept => after with { Group = group with { Swept = before.Group.Swept } },
            _ => after,
        });
    }

    /// <summary>Whether a replica handles a request: one from before the reset is refused, and one from after it waits for it.</summary>
    /// <param name="refusal">The rule that refuses this kind of request.</param>
    private bool Handles(Replica replica, bool isAfterReset, Rule refusal) =>
        replica.IsReset == isAfterReset || leftOut == (isAfterReset ? Rule.ResetBeforeAnswering : refusal);

    private CreationTime ExchangeTime(State state, int driver) =>
        Time(scene.Reset && state.Hour < ResetHour ? WrongHour : Clock(state, driver));

    private static CreationTime Time(long hours) => new(hours * Hour);

    private int Clock(State state, int replica) =>
        replica != DeleteCoordinator && scene.FastClock ? state.Hour + 1 : replica == Replicas - 1 && scene.StoppedClock ? 0 : state.Hour;

    private bool Answers(Replica replica) => !replica.Group.IsIncomplete || leftOut == Rule.IncompleteAnswersNoRead;

    private Data Seen(Replica replica) => _data.At(replica.Data, replica.Group.Horizon, leftOut != Rule.ShadowBeforeSending, leftOut != Rule.PurgeBeforeSending);

    private Data Sendable(Replica replica, Session session) =>
        _data.At(replica.Data, session.Horizon, leftOut != Rule.ShadowBeforeSending, leftOut != Rule.PurgeBeforeSending);

    private IEnumerable<(string What, State State)> Writes(State state)
    {
        if (scene.ValueFormed == ResetHour && state.Hour < ResetHour)
        {
            yield break;
        }

        if (state.DeleteFormed < 0 && state.Hour <= (scene.Losses == 0 ? 1 : 0))
        {
            yield return ("the delete is formed", state with { DeleteFormed = Clock(state, DeleteCoordinator) });
        }

        if (scene.OldTimestamp && state.LaterFormed < 0 && BitOperations.PopCount((uint)state.Acknowledged) >= 2)
        {
            yield return ("another value is written, with an old timestamp", state with { LaterFormed = Clock(state, ValueCoordinator) });
        }

        if (state.HoldsProposal)
        {
            var applied = state[ValueCoordinator] with { Data = _data.Merge(state[ValueCoordinator].Data, Value) };
            yield return ("the proposal is applied", state.With(ValueCoordinator, applied) with { HoldsProposal = false });
        }

        for (var replica = 0; replica < Replicas; replica++)
        {
            if (Deliver(state, replica, Value, ValueFormed) is { } written)
            {
                yield return ($"{replica} takes the value", written with { HoldsBatch = false });
            }

            if (state.DeleteFormed >= 0 && Deliver(state, replica, DeleteOf(state), state.DeleteFormed) is { } deleted)
            {
                // Coordinators wait for less than an hour, so a later acknowledgement does not count.
                var counts = state.Hour == state.DeleteFormed ? 1 << replica : 0;
                yield return ($"{replica} takes the delete", deleted with { Acknowledged = state.Acknowledged | counts });
            }

            if (state.LaterFormed >= 0 && Deliver(state, replica, _data.Value(DataTable.LaterValue), state.LaterFormed) is { } later)
            {
                yield return ($"{replica} takes the other value", later);
            }
        }
    }

    private Data DeleteOf(State state)
    {
        var isPostdated = scene.Early && scene.Shape != DeleteShape.Expiry && leftOut != Rule.EarlyPostdates;
        var created = Time(state.DeleteFormed);
        return _data.Delete(scene.Shape, isPostdated ? DeletionRules.TombstoneDate(EarlyTable, created, insertSeconds: 0) : created);
    }

    private State? Deliver(State state, int replica, Data data, int formed)
    {
        var there = state[replica];
        var refused = (leftOut != Rule.Floor && formed < there.Floor)
            || (leftOut != Rule.EarlyHorizonRefuses && Rules.IsBehindHorizon(Time(formed), there.Group))
            || (leftOut != Rule.EarlyIncompleteWaits && Rules.MustWait(Time(formed), there.Group, Clock(state, replica) * Hour))
            || (leftOut != Rule.ResetRefusesFuture && there.IsReset && Rules.IsFromFuture(Time(formed), Clock(state, replica) * Hour))
            || (leftOut != Rule.Age && Rules.IsTooOld(Time(formed), Clock(state, replica) * Hour));
        var isApplied = !refused || (scene.Replays && Rules.HasExpired(Time(formed), Clock(state, replica) * Hour));
        return isApplied ? state.With(replica, there with { Data = _data.Merge(there.Data, data) }) : null;
    }

    /// <summary>A repair is read from two replicas at different times, and reaches any replica late, twice or never.</summary>
    private IEnumerable<(string What, State State)> ReadRepairs(State state)
    {
        for (var i = 0; i < Replicas && state.ReadRepairs > 0; i++)
        {
            var source = state[i];
            if (!Answers(source) || (state.ReadRepair is { } begun && begun.IsAfterReset != source.IsReset))
            {
                continue;
            }

            if (state.ReadRepair is null && Seen(source).ShowsDeleted)
            {
                var first = new Carried(Seen(source), source.Group.Horizon, i, 0, source.IsReset);
                yield return ($"a repair is read at {i}", state with { ReadRepair = first });
            }
            else if (state.ReadRepair is { } half && half.Target != i && _data.Merge(half.Data, Seen(source)) is { ShowsDeleted: true } read)
            {
                var isLeast = half.Horizon.CompareTo(source.Group.Horizon) <= 0;
                var horizon = isLeast == (leftOut != Rule.LeastOfSources) ? half.Horizon : source.Group.Horizon;
                var both = half with { Data = read, Horizon = horizon, Target = -1 };
                yield return ($"the repair is read at {i} too", state with { ReadRepair = both, ReadRepairs = 0 });
            }
        }

        if (state.ReadRepair is null || state.ReadRepair.Target >= 0)
        {
            yield break;
        }

        var repair = state.ReadRepair;
        for (var replica = 0; replica < Replicas; replica++)
        {
            var there = state[replica];
            var refused = (there.Group.IsIncomplete && leftOut != Rule.IncompleteTakesNoReadRepair)
                || (there.Group.RefusesRepair(repair.Horizon) && leftOut != Rule.RepairHorizon);
            if (!refused && Handles(there, repair.IsAfterReset, Rule.ResetRefusesRepairs))
            {
                yield return ($"{replica} takes the repair", state.With(replica, there with { Data = _data.Merge(there.Data, repair.Data) }));
            }
        }
    }

    private IEnumerable<(string What, State State)> Exchanges(State state)
    {
        for (var driver = 0; driver < Replicas && state.Session is null; driver++)
        {
            for (var peer = 0; peer < Replicas; peer++)
            {
                var mayBegin = (driver < peer || (driver != peer && scene.FastClock))
                    && Handles(state[peer], state[driver].IsReset, Rule.ResetRefusesExchanges);
                if (mayBegin && MayBeEarly(state) && IsOfUse(state, driver, peer, isEarly: true))
                {
                    yield return ($"{driver} begins an early exchange with {peer}", Begin(state, driver, peer, isEarly: true));
                }

                if (mayBegin && IsOfUse(state, driver, peer, isEarly: false))
                {
                    yield return ($"{driver} begins an exchange with {peer}", Begin(state, driver, peer, isEarly: false));
                }
            }
        }

        if (state.Stale is { } stale && Take(state, stale) is { } taken)
        {
            yield return ($"{stale.Target} takes what a broken exchange had read", taken);
        }
    }

    private bool MayBeEarly(State state) => scene.Early && state.Hour > 0 && (!state.HoldsBatch || leftOut == Rule.EarlyNeedsNoBacklog);

    /// <summary>Whether the exchange could raise a cut, refill a replica or undo a reset. Others are skipped to save states.</summary>
    private bool IsOfUse(State state, int driver, int peer, bool isEarly) =>
        CutOf(ExchangeTime(state, driver), isEarly).CompareTo(state[driver].Group.Cuts.Of(driver, peer)) > 0
        || state[driver].Group.IsIncomplete || state[peer].Group.IsIncomplete
        || ((state[driver].IsReset || state[peer].IsReset) && !state[driver].Group.Cuts.Equals(state[peer].Group.Cuts));

    private State Begin(State state, int driver, int peer, bool isEarly)
    {
        var begun = ExchangeTime(state, driver);
        if (leftOut != Rule.FloorFirst)
        {
            state = RaiseFloor(RaiseFloor(state, driver, begun, isEarly), peer, begun, isEarly);
        }

        state = Learn(Learn(state, driver, state[peer].Group), peer, state[driver].Group);
        var horizon = state[driver].Group.Horizon;
        return state with
        {
            Session = new Session(driver, peer, begun, horizon, state[driver].Group.Cuts)
            {
                IsAfterReset = state[driver].IsReset,
                IsEarly = isEarly,
                CountsForDriver = !state[driver].Waits || leftOut == Rule.WaitForWrites,
                CountsForPeer = !state[peer].Waits || leftOut == Rule.WaitForWrites,
            },
        };
    }

    private CreationTime CutOf(Session session) => CutOf(session.Begun, session.IsEarly);

    private CreationTime CutOf(CreationTime begun, bool isEarly) => isEarly ? Rules.Early.CutOf(begun)
        : leftOut == Rule.SecondSkew ? new(Math.Max(0, Rules.CutOf(begun).Milliseconds + (begun.Milliseconds >= 4 * Hour ? Hour : 0)))
        : Rules.CutOf(begun);

    private State RaiseFloor(State state, int replica, CreationTime begun, bool isEarly = false)
    {
        var floor = (isEarly && leftOut != Rule.EarlyFloor ? Rules.Early : Rules).FloorOf(begun);
        return state.With(replica, state[replica] with { Floor = Math.Max(state[replica].Floor, floor.Milliseconds / Hour) });
    }

    private static long Incarnation(State state, int replica) => state[replica].Group.Cuts.Incarnations()[replica];

    private State Learn(State state, int replica, GroupDeletes theirs)
    {
        var before = state[replica];
        var group = before.Group.Learn(theirs.Cuts, theirs.Horizon);
        return state.With(replica, before with { Group = Heard(before.Group, group) });
    }

    private GroupDeletes Heard(GroupDeletes before, GroupDeletes after) => leftOut == Rule.HearingIsSweeping ? after with { Swept = before.Swept } : after;

    private IEnumerable<(string What, State State)> Underway(State state)
    {
        if (state.Session is not { } session)
        {
            yield break;
        }

        foreach (var read in Reads(state, session))
        {
            yield return ("the exchange reads", state with { Session = read });
        }

        if (session.ReadOfDriver is not null && !session.ArrivedAtPeer)
        {
            yield return ($"{session.Peer} is sent what it lacks", Arrive(state, atPeer: true) ?? state with { Session = null });
        }

        if (session.ReadOfPeer is not null && !session.ArrivedAtDriver)
        {
            yield return ($"{session.Driver} is sent what it lacks", Arrive(state, atPeer: false) ?? state with { Session = null });
        }

        if (session.ArrivedAtPeer && (session.ArrivedAtDriver || leftOut == Rule.BothDirections))
        {
            yield return ("the exchange ends", End(state));
        }

        if (!session.IsAfterReset && (state[session.Driver].IsReset || state[session.Peer].IsReset))
        {
            yield return ("the exchange is refused", state with { Session = null });
        }

        if (state.Broken > 0 && Undelivered(session) is { } stale)
        {
            yield return ("the exchange breaks off", state with { Session = null, Broken = state.Broken - 1, Stale = stale });
        }
    }

    private IEnumerable<Session> Reads(State state, Session session)
    {
        if (session.ReadOfDriver is null && Handles(state[session.Driver], session.IsAfterReset, Rule.ResetRefusesExchanges))
        {
            yield return session with { ReadOfDriver = Sendable(state[session.Driver], session) };
            if (MayBeLeftOut(state, session, session.Driver))
            {
                yield return session with { ReadOfDriver = _data.Nothing };
            }
        }

        if (session.ReadOfPeer is null && Handles(state[session.Peer], session.IsAfterReset, Rule.ResetRefusesExchanges))
        {
            yield return session with { ReadOfPeer = Sendable(state[session.Peer], session) };
            if (MayBeLeftOut(state, session, session.Peer))
            {
                yield return session with { ReadOfPeer = _data.Nothing };
            }
        }
    }

    /// <summary>
    /// Whether the row may be skipped as recently written. A client can choose any timestamp, so any row may look recent.
    /// </summary>
    private bool MayBeLeftOut(State state, Session session, int replica) =>
        (leftOut == Rule.OldTombstones || state[replica].Data.OldestPurgeable >= CutOf(session).Milliseconds)
        && (leftOut == Rule.IncompleteComparesAll || !(state[session.Driver].Group.IsIncomplete || state[session.Peer].Group.IsIncomplete));

    private State? Arrive(State state, bool atPeer)
    {
        var session = state.Session!;
        var carried = atPeer ? ToPeer(session) : ToDriver(session);
        return Take(state, carried) is { } taken
            ? taken with { Session = atPeer ? session with { ArrivedAtPeer = true } : session with { ArrivedAtDriver = true } }
            : null;
    }

    private static Carried ToPeer(Session session) =>
        new(session.ReadOfDriver!, session.Horizon, session.Peer, session.Cuts.Incarnations()[session.Peer], session.IsAfterReset);

    private static Carried ToDriver(Session session) =>
        new(session.ReadOfPeer!, session.Horizon, session.Driver, session.Cuts.Incarnations()[session.Driver], session.IsAfterReset);

    private static Carried? Undelivered(Session session) =>
        session.ReadOfDriver is { ShowsDeleted: true } && !session.ArrivedAtPeer ? ToPeer(session)
        : session.ReadOfPeer is { ShowsDeleted: true } && !session.ArrivedAtDriver ? ToDriver(session)
        : null;

    /// <summary>Delivers a row from an exchange. Returns null if the replica refuses it.</summary>
    private State? Take(State state, Carried carried)
    {
        var there = state[carried.Target];
        var refused = (there.Group.RefusesRepair(carried.Horizon) && leftOut != Rule.ExchangeHorizon)
            || !Handles(there, carried.IsAfterReset, Rule.ResetRefusesRepairs)
            || (Incarnation(state, carried.Target) != carried.Incarnation && leftOut != Rule.Incarnation);
        return refused ? null : state.With(carried.Target, there with { Data = _data.Merge(there.Data, carried.Data) });
    }

    private State End(State state)
    {
        var session = state.Session!;
        if (leftOut == Rule.FloorFirst)
        {
            state = RaiseFloor(RaiseFloor(state, session.Driver, session.Begun), session.Peer, session.Begun);
        }

        if (state.HoldsProposal && (session.Driver == ValueCoordinator || session.Peer == ValueCoordinator))
        {
            return state with { Session = null };
        }

        state = Ended(Ended(state, session.Driver, session.Peer, session), session.Peer, session.Driver, session);
        return state with { Session = null };
    }

    private State Ended(State state, int replica, int other, Session session)
    {
        var before = state[replica];
        if (!Handles(before, session.IsAfterReset, Rule.ResetEndsExchanges))
        {
            return state;
        }

        var group = Heard(before.Group, before.Group.Exchanged(replica, other, CutOf(session), session.Cuts.Incarnations()));
        if (leftOut == Rule.AllPairs)
        {
            group = group with { Cuts = Enumerable.Range(0, Replicas).SelectMany(i => Enumerable.Range(i + 1, Replicas - i - 1).Select(j => (i, j)))
                .Aggregate(group.Cuts, (cuts, pair) => cuts.Raise(pair.i, pair.j, CutOf(session))) };
        }

        var exchanged = before.Exchanged | ((replica == session.Driver ? session.CountsForDriver : session.CountsForPeer) ? 1 << other : 0);
        var enough = (leftOut == Rule.AllOthers && exchanged != 0) || BitOperations.PopCount((uint)exchanged) == Replicas - 1;
        return state.With(replica, before with { Group = enough ? group.Completed() : group, Exchanged = before.Group.IsIncomplete ? exchanged : 0 });
    }

    private State Lose(State state, int replica)
    {
        var before = state[replica];
        var group = GroupDeletes.Of(Replicas).Lost(replica, leftOut == Rule.CutsOfLostStores ? 0 : Incarnation(state, replica) + 1);
        var lost = new Replica(_data.Nothing, group, 0, 0, Waits: true);
        var session = state.Session;
        var breaks = session is not null && (session.Driver == replica || session.Peer == replica);
        var restarted = state.With(replica, lost);
        return (scene.Reset ? Reset(restarted, replica) : restarted) with
        {
            Losses = state.Losses - 1,
            Session = breaks ? null : session,
            Stale = breaks ? Undelivered(session!) ?? state.Stale : state.Stale,
        };
    }
}
