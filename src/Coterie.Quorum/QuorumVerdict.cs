namespace Coterie.Quorum;

/// <summary>The guarantees of a read quorum and a write quorum, computed exactly over all replica sets that could reply.</summary>
public sealed class QuorumVerdict
{
    public QuorumVerdict(QuorumQuestion question)
    {
        Question = question;
        var layout = question.Layout;
        SureToMeet = question.Write.Quorum.SureToMeet(question.Read.Quorum);
        WritesSureToMeet = Least(question.Write, question.Write, layout);
        ReadsSureToMeet = Least(question.Read, question.Read, layout);
        Pairs =
        [
            .. from writer in Enumerable.Range(0, layout.Datacenters.Count)
               from reader in Enumerable.Range(0, layout.Datacenters.Count)
               select new DatacenterPair(writer, reader, question.Write.From(writer).SureToMeet(question.Read.From(reader))),
        ];
        Promise =
            Pairs.All(static pair => pair.SureToMeet > 0) ? QuorumPromise.Strong
            : Pairs.All(static pair => pair.SureToMeet > 0 || pair.Writer != pair.Reader) ? QuorumPromise.StrongWithinDatacenter
            : QuorumPromise.Eventual;
    }

    public QuorumQuestion Question { get; }

    public QuorumPromise Promise { get; }

    /// <summary>The fewest replicas that a read shares with the latest acknowledged write: R + W − N, unless a level depends on data centres.</summary>
    public int SureToMeet { get; }

    /// <summary>The minimum overlap between two writes from any data centres. If 0, both may succeed on disjoint replicas.</summary>
    public int WritesSureToMeet { get; }

    /// <summary>The minimum overlap between two reads from any data centres. If 0, reads may not be monotonic.</summary>
    public int ReadsSureToMeet { get; }

    /// <summary><see cref="SureToMeet"/> for each pair of writing and reading data centre.</summary>
    public IReadOnlyList<DatacenterPair> Pairs { get; }

    /// <summary>The replica sets whose failure makes reads fail.</summary>
    public NodeSetFamily ReadsStop => Question.Read.Quorum.Blocking;

    /// <summary>The replica sets whose failure makes writes fail.</summary>
    public NodeSetFamily WritesStop => Question.Write.Quorum.Blocking;

    /// <summary>The minimal replica sets that may hold the only copies of an acknowledged write, so that losing their data may lose the write. For ANY this is
    /// the empty set: the coordinator's hint may be the only copy.</summary>
    public NodeSetFamily DataMayBeLost => Question.Write.Quorum.Enough;

    /// <summary>Evaluates the quorums with the input's dead replicas down.</summary>
    public DeadVerdict WithDead()
    {
        var alive = Question.Layout.All.Except(Question.Dead);
        return new DeadVerdict(
            Question.Read.Quorum.IsMetBy(alive), Question.Write.Quorum.IsMetBy(alive), DataMayBeLost.IsWithin(Question.Dead));
    }

    /// <summary>Returns the replicas of a write and of a read that overlap as little as possible. The write is assumed to have reached as many of the dead
    /// replicas as possible before they died, and the read uses only live replicas.</summary>
    /// <returns>The two replica sets; the read's is null if the read cannot succeed.</returns>
    public (NodeSet Write, NodeSet? Read) WorstCase()
    {
        var (read, write) = (Question.Read.Quorum, Question.Write.Quorum);
        var dead = Question.Dead;
        if (!read.IsMetBy(Question.Layout.All.Except(dead)))
        {
            return (write.Prefer(dead), null);
        }

        if (dead.IsEmpty)
        {
            return write.WorstMeeting(read);
        }

        // As in WorstMeeting, first pick the replicas of the quorum that is restricted by data centre, so that the other quorum can avoid them.
        if (write.IsFree)
        {
            var bound = read.Prefer(Question.Layout.All.Except(dead));
            return (write.Prefer(dead, Question.Layout.All.Except(bound)), bound);
        }

        var written = write.Prefer(dead);
        return (written, read.Prefer(Question.Layout.All.Except(dead).Except(written), Question.Layout.All.Except(dead)));
    }

    private static int Least(QuorumSide one, QuorumSide other, ReplicaLayout layout) =>
        Enumerable.Range(0, layout.Datacenters.Count).Min(first =>
            Enumerable.Range(0, layout.Datacenters.Count).Min(second => one.From(first).SureToMeet(other.From(second))));
}

/// <param name="SureToMeet">The minimum overlap between a write from the writer's data centre and a read from the reader's.</param>
public readonly record struct DatacenterPair(int Writer, int Reader, int SureToMeet);

/// <summary>The guarantees that remain while some replicas are dead.</summary>
/// <param name="DataMayBeLost">Whether an acknowledged write may be lost if the dead replicas never return with their data.</param>
public readonly record struct DeadVerdict(bool ReadsWork, bool WritesWork, bool DataMayBeLost);
