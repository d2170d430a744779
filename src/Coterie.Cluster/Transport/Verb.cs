namespace Coterie.Cluster.Transport;

/// <summary>
/// The type of a request between nodes; <see cref="MessageAttribute"/> says how it is transported. Part of the wire format: numbers are
/// never reused (30 is retired, though it was never sent). See docs/formats.md, "Messages".
/// </summary>
public enum Verb : byte
{
    /// <summary>The failure detector's heartbeat, which also carries the hybrid clock. Answered at once.</summary>
    [Message(PassesEpochGate = true)]
    Heartbeat = 1,

    /// <summary>Exchanges id, addresses, data centre, rack and cluster id during bootstrap, before there is metadata.</summary>
    [Message(PassesEpochGate = true)]
    Hello = 2,

    /// <summary>Asks whether a member is running elsewhere, before a node assumes its id at a new address or with a new store.</summary>
    [Message(PassesEpochGate = true)]
    FindMember = 3,

    /// <summary>Asks a member to admit a new node. The reply holds the metadata. Since format level 7.</summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    Join = 4,

    /// <summary>Gossip about which members of a large cluster are reachable. Since format level 7.</summary>
    [Message(PassesEpochGate = true)]
    Hearsay = 5,

    /// <summary>Asks how far the sender's store had come, to detect an earlier copy. Recorded since format level 11.</summary>
    [Message(PassesEpochGate = true)]
    StorePosition = 6,

    /// <summary>Paxos phase 1, for one epoch of the metadata log.</summary>
    [Message(PassesEpochGate = true)]
    MetadataPrepare = 10,

    /// <summary>Paxos phase 2.</summary>
    [Message(PassesEpochGate = true)]
    MetadataAccept = 11,

    /// <summary>Announces a decided metadata entry to every node. Answered after the entry is applied.</summary>
    [Message(PassesEpochGate = true)]
    MetadataCommit = 12,

    /// <summary>Fetches metadata entries from a given epoch on, for a lagging node.</summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    MetadataPull = 13,

    /// <summary>A node's progress in receiving new ranges (<c>Coterie.Cluster.Ring.Moves.RingProgress</c>). Since format level 7.</summary>
    [Message(ConnectionClass.Bulk)]
    RingProgress = 14,

    /// <summary>A node's free space, and the sizes of keyspaces that may get more copies. Since format level 13.</summary>
    [Message(ConnectionClass.Bulk)]
    DiskRoom = 15,

    /// <summary>Apply a mutation (<c>Coterie.Model.Mutations</c>). Answered after it is durable.</summary>
    [Message(IsPlaced = true)]
    Mutate = 20,

    /// <summary>Read a slice, as data or as a digest (<c>Coterie.Model.Reads</c>).</summary>
    [Message(IsPlaced = true)]
    Read = 21,

    /// <summary>Replays a hint or part of a logged batch: <see cref="Mutate"/> on the bulk connection.</summary>
    [Message(ConnectionClass.Bulk)]
    Replay = 22,

    /// <summary>Store, read and delete hints (<c>Coterie.Model.Messages</c>). Sent by a coordinator to its own node.</summary>
    HintStore = 23,
    HintRead = 24,
    HintForget = 25,

    /// <summary>Store a logged batch, and delete it once all of it has been applied.</summary>
    BatchStore = 26,
    BatchForget = 27,

    /// <summary>Lists the overdue logged batches stored here. Sent by a coordinator to its own node.</summary>
    BatchRead = 28,

    /// <summary>
    /// <see cref="Mutate"/> with a node-assigned timestamp. The reply says whether the replica had a higher such timestamp. Since format
    /// level 2.
    /// </summary>
    [Message(IsPlaced = true)]
    MutateStamped = 29,

    /// <summary>Releases a snapshot that a <see cref="Read"/> has opened. Since format level 10.</summary>
    ReadRelease = 31,

    /// <summary>Forwards a mutation to the replicas of one data centre (<c>RelayedWrite</c>). Since format level 11.</summary>
    [Message(IsPlaced = true)]
    Relay = 32,

    /// <summary>Several small reads at once (<c>Coterie.Model.Reads.ManyReads</c>). Since format level 10.</summary>
    [Message(IsPlaced = true)]
    ReadMany = 38,

    /// <summary>Applies another replica's data during read repair: a mutation, with the purge horizon under which it was read.</summary>
    [Message(IsPlaced = true)]
    ReadRepair = 40,

    /// <summary>Like <see cref="ReadRepair"/>, but for anti-entropy and on the bulk connection.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeRepair = 41,

    /// <summary>Begin and end a Merkle tree comparison, in which two replicas agree on floors, horizons and how far their deletions match.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeBegin = 42,

    [Message(ConnectionClass.Bulk)]
    TreeEnd = 43,

    /// <summary>Fetches the Merkle tree hashes of row ranges.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeHash = 44,

    /// <summary>Asks for the points at which to split a row range.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeSplit = 45,

    /// <summary>Row-level repair: fetch a range's row digests, find those that match no local row, and fetch the rows.</summary>
    [Message(ConnectionClass.Bulk)]
    RowDigests = 46,

    [Message(ConnectionClass.Bulk)]
    RowDifference = 47,

    [Message(ConnectionClass.Bulk)]
    RowFetch = 48,

    [Message(ConnectionClass.Bulk)]
    RowScan = 49,

    /// <summary>Answered once all previously acknowledged writes are durable, whatever the node's sync mode.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeBarrier = 50,

    /// <summary>Passes one replica's purge horizon to another that has not yet learned it in a repair exchange.</summary>
    HorizonLearn = 51,

    /// <summary>Fetches a version number for each idle table (<c>Coterie.Model.Messages.TableMarks</c>). Since format level 1.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeMarks = 52,

    /// <summary>Asks for the creation time of the oldest hint, batch or proposal that a member holds. Since format level 10.</summary>
    Backlog = 53,

    /// <summary>Stores a backup's rows of many partitions, on the terms of <see cref="Mutate"/>. Since format level 10.</summary>
    [Message(ConnectionClass.Bulk, IsPlaced = true)]
    RestoreRows = 54,

    /// <summary>Asks for the incarnation that a member took when it last lost writes. Since format level 10.</summary>
    LastLoss = 55,

    /// <summary>Raises tables' timestamp ceilings, and asks for them. Since format level 11.</summary>
    StampCeilings = 56,

    /// <summary>Fetches the digests of the rows with given keys, to check them after a repair. Since format level 11.</summary>
    [Message(ConnectionClass.Bulk)]
    RowRecheck = 57,

    /// <summary>Like <see cref="TreeHash"/>, after the ranges' summed leaves have been read anew. Since format level 13.</summary>
    [Message(ConnectionClass.Bulk)]
    TreeRehash = 58,

    /// <summary>Carries Raft messages. Acknowledged at once; Raft's own responses are sent as separate messages of this verb.</summary>
    Raft = 60,

    // 61 and 65 were writes without an id, below format level 2. They must not be used again.

    /// <summary>Asks a Raft leader for a barrier, after which a read sees all committed writes.</summary>
    LeaderBarrier = 62,

    /// <summary>Fetches the rows of a Raft group's ranges, for a member whose log ends before the leader's begins.</summary>
    [Message(ConnectionClass.Bulk)]
    GroupRows = 63,

    /// <summary>Asks a Raft member for its term and, if it leads, its commit index. Sent by a member that has lost its disk.</summary>
    GroupTerm = 64,

    /// <summary>Asks for a Raft member's progress, for the replica report of a read.</summary>
    GroupProgress = 66,

    /// <summary>
    /// A write and a compare-and-set for a Raft leader. Each has an id, so it can be retried on the next leader if the reply is lost
    /// (<c>Coterie.Model.Messages.AskedWrite</c>).
    /// </summary>
    LeaderWriteOnce = 67,
    LeaderCompareAndSetOnce = 68,

    /// <summary>Asks a member what its store has kept of its votes and Raft logs, for a takeover. Since format level 10.</summary>
    [Message(PassesEpochGate = true)]
    StoreSurvey = 69,

    /// <summary>An admin query from a peer that is collecting a cluster-wide answer for an operator. A node with outdated metadata replies too, and reports its
    /// lag.</summary>
    [Message(ConnectionClass.Bulk, PassesEpochGate = true)]
    Question = 70,

    /// <summary>Runs a read command on a trace table, for the requests that the node coordinated. Since format level 4.</summary>
    [Message(ConnectionClass.Bulk)]
    TraceRead = 71,

    /// <summary>
    /// A round of comparing a Raft group's members (<c>Coterie.Model.Messages.GroupRound</c>): begin it, have the leader append its mark,
    /// fetch the digests of pages, and end it. Since format level 11.
    /// </summary>
    GroupRoundBegin = 72,
    GroupRoundMark = 73,
    [Message(ConnectionClass.Bulk)]
    GroupDigest = 74,
    GroupRoundEnd = 75,

    /// <summary>Tells a Raft member whose rows differ from a majority's to fetch them anew. Since format level 11.</summary>
    GroupRefill = 76,

    /// <summary>Asks in which Raft groups the sender may have voted. Sent by a node that has lost writes. Since 0.13.0.</summary>
    GroupMemberships = 77,

    /// <summary>
    /// The Paxos phases of a conditional write (<c>Coterie.Cluster.Consensus.Partitions</c>): prepare (which also returns the last commit
    /// and the rows), accept and commit. Since format level 5.
    /// </summary>
    [Message(IsPlaced = true)]
    PartitionPrepare = 80,
    [Message(IsPlaced = true)]
    PartitionAccept = 81,
    [Message(IsPlaced = true)]
    PartitionCommit = 82,

    /// <summary>Lists the Paxos proposals that have long been pending on a replica. Sent by a coordinator to its own node.</summary>
    PartitionReview = 83,

    /// <summary>Fetches a replica's Paxos state of a partition, for another replica that has lost its store.</summary>
    [Message(ConnectionClass.Bulk)]
    PartitionRecall = 84,

    /// <summary>Commits and applies the Paxos proposal that the replica has already accepted.</summary>
    PartitionCommitAccepted = 85,

    /// <summary>Lists a replica's partitions with Paxos state, from a given key on, for a peer that has lost its store.</summary>
    PartitionNames = 86,

    /// <summary>Join and leave the wait queue of conditional writes that contend for the same rows (<c>Coterie.Coordinator.Contention</c>). A join is answered
    /// when the sender may proceed. Since format level 8.</summary>
    WaitQueueJoin = 90,
    WaitQueueLeave = 91,

    /// <summary>Increments counters on one of their replicas, which then writes its new sums to all replicas. Since format level 5.</summary>
    [Message(IsPlaced = true)]
    Count = 100,

    /// <summary>Names a replica's pending rows to the sequencer of a feed's shard. Since format level 9.</summary>
    FeedOffer = 110,

    /// <summary>Asks a replica whether its table has the writes of some pending rows. Since format level 11.</summary>
    [Message(IsPlaced = true)]
    FeedCheck = 111,
}
