namespace Coterie.Cluster.Transport;

/// <summary>
/// What a request between nodes asks for, and by <see cref="MessageAttribute"/> how it gets there. Part of the wire format: numbers are never reused (30 was
/// one, never sent). Described in docs/formats.md, "Messages".
/// </summary>
public enum Verb : byte
{
    /// <summary>Answers at once; carries the failure detector's heartbeats and the hybrid clock.</summary>
    [Message(PassesEpochGate = true)]
    Heartbeat = 1,

    /// <summary>Who are you (identity, addresses, data centre, rack, cluster id)? For formation, before there is metadata.</summary>
    [Message(PassesEpochGate = true)]
    Hello = 2,

    /// <summary>Does this member answer anywhere else? Asked by who would be that member at a new address, or with a new store.</summary>
    [Message(PassesEpochGate = true)]
    FindMember = 3,

    /// <summary>Take this node into the cluster: from who knows nobody yet. Answered with the metadata. From format level 7 on.</summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    Join = 4,

    /// <summary>What others say of the members of a large cluster: who answers, and who does not. From format level 7 on.</summary>
    [Message(PassesEpochGate = true)]
    Hearsay = 5,

    /// <summary>Paxos phase 1, for one epoch of the metadata log.</summary>
    [Message(PassesEpochGate = true)]
    MetadataPrepare = 10,

    /// <summary>Paxos phase 2.</summary>
    [Message(PassesEpochGate = true)]
    MetadataAccept = 11,

    /// <summary>A decided entry, told to everyone. Answered after it is applied.</summary>
    [Message(PassesEpochGate = true)]
    MetadataCommit = 12,

    /// <summary>Entries from an epoch on, for who is behind.</summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    MetadataPull = 13,

    /// <summary>How far a node is with the ranges that it is to keep (<c>Coterie.Cluster.Ring.RingProgress</c>). From format level 7 on.</summary>
    [Message(ConnectionClass.Bulk)]
    RingProgress = 14,

    /// <summary>Apply a mutation (<c>Coterie.Model.Mutations</c>). Answered after it is durable.</summary>
    [Message(IsPlaced = true)]
    Mutate = 20,

    /// <summary>Read a slice, as data or as a digest (<c>Coterie.Model.Reads</c>).</summary>
    [Message(IsPlaced = true)]
    Read = 21,

    /// <summary>Apply a mutation that was hinted, or that belongs to a logged batch being replayed: <see cref="Mutate"/> by the bulk connection.</summary>
    [Message(ConnectionClass.Bulk)]
    Replay = 22,

    /// <summary>Keep hints, read them, forget them (<c>Coterie.Model.Messages</c>). To this node itself, by its coordinator.</summary>
    HintStore = 23,
    HintRead = 24,
    HintForget = 25,

    /// <summary>Keep, and forget, a logged batch until all of it has been applied.</summary>
    BatchStore = 26,
    BatchForget = 27,

    /// <summary>Batches kept here that should have ended. To this node itself, by its coordinator.</summary>
    BatchRead = 28,

    /// <summary><see cref="Mutate"/> of what a node's clock has stamped: the answer says whether the replica had a greater stamp of that kind. From format level 2 on.</summary>
    [Message(IsPlaced = true)]
    MutateStamped = 29,

    /// <summary>
    /// Apply what another replica holds: a mutation with the horizon under which it was read. By read repair.
    /// </summary>
    [Message(IsPlaced = true)]
    ReadRepair = 40,

    /// <summary>The same by anti-entropy, on the bulk connection.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeRepair = 41,

    /// <summary>Begin, and end, comparing a table's token ranges with another replica: floors, cuts and horizons are agreed.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeBegin = 42,

    [Message(ConnectionClass.Bulk)]
    TreeEnd = 43,

    /// <summary>The hashes of ranges of rows.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeHash = 44,

    /// <summary>Where a range of rows is cut into smaller ones.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeSplit = 45,

    /// <summary>Digests of the rows of a range; which of the given digests are of no row here; the rows themselves.</summary>
    [Message(ConnectionClass.Bulk)]
    RowDigests = 46,

    [Message(ConnectionClass.Bulk)]
    RowDifference = 47,

    [Message(ConnectionClass.Bulk)]
    RowFetch = 48,

    [Message(ConnectionClass.Bulk)]
    RowScan = 49,

    /// <summary>Answered when everything that was acknowledged before is durable, however the node syncs.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeBarrier = 50,

    /// <summary>A horizon that another replica of a row has: what is known of deletions reaches who did not take part in an exchange yet.</summary>
    HorizonLearn = 51,

    /// <summary>Which tables nobody writes to, and what their marks are (<c>Coterie.Model.Messages.TableMarks</c>). From format level 1 on.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeMarks = 52,

    /// <summary>Messages between members of groups that agree by Raft. Answered at once; the answers proper are such messages themselves.</summary>
    Raft = 60,

    /// <summary>Write to a leader-based table, and make sure that a read of one sees everything: to the leader of the group.</summary>
    LeaderWrite = 61,
    LeaderBarrier = 62,

    /// <summary>Rows of a group's ranges, for a member whose log ends before the leader's begins.</summary>
    [Message(ConnectionClass.Bulk)]
    GroupRows = 63,

    /// <summary>Which term the member has seen, and what is committed if it leads: for a member that has lost its disk.</summary>
    GroupTerm = 64,

    /// <summary>Write to a leader-based table if rows are what they are expected to be; else, say what they are (<c>Coterie.Model.Messages</c>). To the leader of the group.</summary>
    LeaderCompareAndSet = 65,

    /// <summary>How far a member of a group is, for the vote of a read.</summary>
    GroupProgress = 66,

    /// <summary>
    /// <see cref="LeaderWrite"/> and <see cref="LeaderCompareAndSet"/>, which may be asked of the next leader too if the answer is lost: each is done once (<c>Coterie.Model.Messages.AskedWrite</c>).
    /// From format level 2 on.
    /// </summary>
    LeaderWriteOnce = 67,
    LeaderCompareAndSetOnce = 68,

    /// <summary>
    /// What operators ask a node at its admin address, asked by a peer for whoever asks that one about the whole cluster. Also of a node that is behind: that is what it says then.
    /// </summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    Question = 70,

    /// <summary>A read of the traces of the requests that the node has coordinated: which of their tables, and a read command. From format level 4 on.</summary>
    [Message(ConnectionClass.Bulk)]
    TraceRead = 71,

    /// <summary>
    /// The replicas of a partition agree on a conditional write (<c>Coterie.Cluster.Consensus.Partitions</c>): promise, and say what is decided and what the rows are; accept a decree; apply one that is
    /// decided. From format level 5 on.
    /// </summary>
    [Message(IsPlaced = true)]
    PartitionPrepare = 80,
    [Message(IsPlaced = true)]
    PartitionAccept = 81,
    [Message(IsPlaced = true)]
    PartitionSettle = 82,

    /// <summary>What a replica has accepted long ago without having heard the end of it. To this node itself, by its coordinator.</summary>
    PartitionReview = 83,

    /// <summary>What a replica remembers of a partition, for another that has lost its store.</summary>
    PartitionRecall = 84,

    /// <summary>What a replica has accepted is decided: it applies that.</summary>
    PartitionSettleAccepted = 85,

    /// <summary>Of which partitions a replica remembers something, for another that has lost its store: from where on.</summary>
    PartitionNames = 86,

    /// <summary>Join, and leave, the line of conditional writes that compete for the same rows (<c>Coterie.Coordinator.Rivals</c>). The first is answered when it is the sender's turn. From format level 8 on.</summary>
    LineJoin = 90,
    LineLeave = 91,

    /// <summary>Add to counters: to one of their replicas, which writes its new sums to all. From format level 5 on.</summary>
    [Message(IsPlaced = true)]
    Count = 100,
}
