namespace Coterie.Model;

/// <summary>
/// The limits on every length, count, depth and queue. At a limit, work is rejected and counted; nothing grows without bound.
/// </summary>
public static class Limits
{
    /// <summary>Maximum bytes of a serialized partition key, as in Cassandra: its length is sent as an unsigned short.</summary>
    public const int PartitionKeyBytesMax = 65_535;

    /// <summary>Maximum total bytes of one row's clustering values.</summary>
    public const int ClusteringKeyBytesMax = 65_535;

    /// <summary>Bytes of one entry key: ordered encodings may double the bytes of a clustering key, and a range tombstone has two bounds.</summary>
    public const int EntryKeyBytesMax = 4 * ClusteringKeyBytesMax;

    /// <summary>Slices of rows that one read of a partition may name. Nodes before 0.10.0 refuse more than 10,000.</summary>
    public const int ReadSlicesMax = InValuesMax;

    /// <summary>Entries, live or not, that a replica scans per page, so that tombstones cannot stall it or exhaust memory.</summary>
    public const int PageScannedEntriesMax = 100_000;

    /// <summary>Bytes after which a replica ends a page. A page may overshoot by a row, a static row and this many bytes of range tombstones.</summary>
    public const int PageBytesMax = 8 * 1024 * 1024;

    /// <summary>Writes in flight at one coordinator; more are rejected.</summary>
    public const int CoordinatedWritesMax = 32_768;

    /// <summary>Writes at one coordinator that still await a replica's reply, whether or not the client has had its response.</summary>
    public const int CoordinatedWritesHeldMax = 8 * CoordinatedWritesMax;

    /// <summary>Conditional writes in one node's wait queues; further ones proceed without queuing.</summary>
    public const int WaitQueueEntriesMax = 2048;

    /// <summary>Counter updates waiting at one replica; more are rejected.</summary>
    public const int CountsHeldMax = CoordinatedWritesMax;

    /// <summary>Counter updates that are combined into one mutation of a partition.</summary>
    public const int CountsAtOnceMax = 1_000;

    /// <summary>Increments with client request ids that one row stores individually; more are rejected.</summary>
    public const int CounterIdsMax = 1_000;

    /// <summary>Bytes of counter updates that are combined into one mutation. A single update may be larger.</summary>
    public const int CountedBytesMax = 1024 * 1024;

    /// <summary>Partitions in which one node compacts old counter increments at a time. Any other partition waits for its next increment.</summary>
    public const int CounterFoldsMax = 256;

    /// <summary>Reads in flight at one coordinator; more are rejected.</summary>
    public const int CoordinatedReadsMax = 32_768;

    /// <summary>Rounds of replica reads at one coordinator that still await a reply, whether or not the client has had its response.</summary>
    public const int CoordinatedReadsHeldMax = 8 * CoordinatedReadsMax;

    /// <summary>Asynchronous read repairs (those that run after the client's response) in flight at one coordinator.</summary>
    public const int BackgroundRepairsMax = 64;

    /// <summary>Column filters that one read may push down to replicas.</summary>
    public const int RowFiltersMax = 16;

    /// <summary>Values or ranges in one pushed-down row filter. A longer IN is evaluated by the coordinator only.</summary>
    public const int TestedRangesMax = 1_000;

    /// <summary>Bytes of one comparison value in a pushed-down row filter.</summary>
    public const int TestedValueBytesMax = 64 * 1024;

    /// <summary>The fewest rows that a coordinator reads at a time if it filters them itself.</summary>
    public const int FilteredRowsAtOnceMin = 2_000;

    /// <summary>Rows that a filtering query scans before it ends the page early. A page without any matching row is not ended.</summary>
    public const int FilteredRowsOfPageMax = 100_000;

    /// <summary>Rows that a filtering query may scan for a page without finding a match, before it is rejected.</summary>
    public const int FilteredRowsWithoutMatchMax = 10_000_000;

    /// <summary>Token ranges that one read queries in parallel.</summary>
    public const int ReadRangesInParallelMax = 8;

    /// <summary>Times that a read may continue without finding a live row, before it is rejected for too many tombstones.</summary>
    public const int FruitlessReadsMax = 64;

    /// <summary>The most snapshots that a replica holds for coordinators, each for one comparison of replicas.</summary>
    public const int HeldSnapshotsMax = 16_384;

    /// <summary>Objects for queued reads or mutations that a replica keeps in a pool for reuse.</summary>
    public const int ReplicaPooledMax = 4_096;

    /// <summary>Elements of one collection in one row. Every read merges the whole row, so rows must stay small.</summary>
    public const int CollectionElementsMax = 65_536;

    /// <summary>Bytes of a collection element's key: a set element or a map key.</summary>
    public const int ElementKeyBytesMax = 65_535;

    /// <summary>Bytes of one encoded row with its collections.</summary>
    public const int RowBytesMax = 16 * 1024 * 1024;

    /// <summary>Columns of one table.</summary>
    public const int ColumnsMax = 2_000;

    /// <summary>Bytes of one mutation between nodes.</summary>
    public const int MutationBytesMax = 16 * 1024 * 1024;

    /// <summary>Bytes of one Raft log entry's payload: a mutation and its timestamp.</summary>
    public const int RaftPayloadBytesMax = MutationBytesMax + 64;

    /// <summary>Writes and reads waiting at one Raft group's leader; more are rejected.</summary>
    public const int LeaderRequestsMax = 32_768;

    /// <summary>Bytes of requests waiting at one Raft leader for a compare-and-set in their partition; more are rejected.</summary>
    public const int LeaderHeldBytesMax = 64 * 1024 * 1024;

    /// <summary>Entries (rows, range tombstones, header, static row) of one mutation.</summary>
    public const int MutationEntriesMax = 65_536;

    /// <summary>Hints queued for one node's disk. More are dropped, so that they do not crowd out client requests.</summary>
    public const int HintsStoringMax = 8_192;

    /// <summary>Bytes of hints waiting to be written to one node's disk.</summary>
    public const long HintsStoringBytesMax = 8L * 1024 * 1024;

    /// <summary>Bytes of mutations that a coordinator retains so that it can store hints for replicas that do not reply.</summary>
    public const long MutationsHeldBytesMax = 64L * 1024 * 1024;

    /// <summary>Hints read at a time for replay.</summary>
    public const int HintChunkCountMax = 1_024;

    /// <summary>Bytes of hints read at a time. A single hint may be larger.</summary>
    public const int HintChunkBytesMax = 1024 * 1024;

    /// <summary>Hints that one node has in flight to a replica in its own data centre.</summary>
    public const int HintsReplayingMax = 32;

    /// <summary>Bytes of one logged batch over several partitions.</summary>
    public const int BatchRecordBytesMax = 16 * 1024 * 1024;

    /// <summary>Unfinished logged batches that one node stores, for itself and for other coordinators.</summary>
    public const int BatchesHeldMax = 16_384;

    /// <summary>Bytes of unfinished logged batches that one node stores.</summary>
    public const long BatchesHeldBytesMax = 256L * 1024 * 1024;

    /// <summary>Logged batches read at a time for replay.</summary>
    public const int BatchesReplayedMax = 16;

    /// <summary>Bytes of one frame between nodes. Larger than a mutation or a page with its keys.</summary>
    public const int PeerFrameBytesMax = 64 * 1024 * 1024;

    /// <summary>Bytes of one CQL frame, refused by its header before anything is allocated. Cassandra's default is 16 MiB too.</summary>
    public const int CqlFrameBytesMax = 16 * 1024 * 1024;

    /// <summary>Bytes of one CQL statement's text.</summary>
    public const int StatementBytesMax = 1024 * 1024;

    /// <summary>Nesting of CQL terms and types. A stack overflow kills a .NET process, so depth is counted.</summary>
    public const int NestingMax = 32;

    /// <summary>Result columns of one SELECT.</summary>
    public const int SelectorsMax = 16_384;

    /// <summary>Bytes of all arguments of one function, or of all parts of one collection or tuple, that a statement computes.</summary>
    public const int ComputedBytesMax = 2 * RowBytesMax;

    /// <summary>Nesting depth of toJson calls, since each can double the size of its argument.</summary>
    public const int JsonCallsMax = 4;

    /// <summary>Extra nesting depth of a CQL term from operators, field access and element access. Guards against stack overflow.</summary>
    public const int OperatorsMax = 1_000;

    /// <summary>Values of one IN, and partitions that one statement may ask for by IN.</summary>
    public const int InValuesMax = 65_535;

    /// <summary>Bytes of all keys that the IN restrictions of one statement combine into.</summary>
    public const int InKeyBytesMax = 64 * 1024 * 1024;

    /// <summary>Bytes of all mutations of one statement or batch. IN repeats a statement's values for each key.</summary>
    public const int RequestMutationBytesMax = 100 * 1024 * 1024;

    /// <summary>Statements of one batch.</summary>
    public const int BatchStatementsMax = 5_000;

    /// <summary>Rows of one page, whatever the client asks for.</summary>
    public const int PageRowsMax = 10_000;

    /// <summary>Tables of one cluster.</summary>
    public const int TablesMax = 1_000;

    /// <summary>Dropped keyspaces and tables that are kept for undrop. The oldest is discarded to make room.</summary>
    public const int DroppedMax = 64;

    /// <summary>Total tables kept for undrop. It equals the cluster's table limit, so that even the largest keyspace can be restored.</summary>
    public const int DroppedTablesMax = TablesMax;

    /// <summary>Records of lost copies in the metadata. Each concerns one set of replicas, and any number of tables.</summary>
    public const int LossesMax = 65_536;

    /// <summary>Keyspaces of one cluster.</summary>
    public const int KeyspacesMax = 1_000;

    /// <summary>Characters of a keyspace name, as in Cassandra. Below format level 4, table names have this limit too.</summary>
    public const int SchemaNameLengthMax = 48;

    /// <summary>Characters of the name of a table, as in Cassandra.</summary>
    public const int TableNameLengthMax = 222;

    /// <summary>Characters of an index name. A default name consists of the table name, the column name and a number.</summary>
    public const int IndexNameLengthMax = TableNameLengthMax + ColumnNameLengthMax + 32;

    /// <summary>Characters of a type, written out with the user-defined types that it uses.</summary>
    public const int TypeDefinitionLengthMax = 65_536;

    /// <summary>Indexes of one table.</summary>
    public const int IndexesMax = 64;

    /// <summary>User-defined types of one keyspace.</summary>
    public const int TypesMax = 1_000;

    /// <summary>Fields of a user-defined type.</summary>
    public const int TypeFieldsMax = 2_000;

    /// <summary>Characters of a column's name.</summary>
    public const int ColumnNameLengthMax = 1_024;

    /// <summary>Roles of one cluster.</summary>
    public const int RolesMax = 10_000;

    /// <summary>Characters of the name of a role.</summary>
    public const int RoleNameLengthMax = 256;

    /// <summary>Resources on which one role has permissions.</summary>
    public const int GrantsMax = 10_000;

    /// <summary>Access keys of one role.</summary>
    public const int AccessKeysMax = 16;

    /// <summary>Requests that a node queues for a role that is over its limits; more are rejected at once.</summary>
    public const int RoleRequestsHeldMax = 10_000;

    /// <summary>Bytes of the user name and password that a client sends: more than valid credentials need, yet cheap to process.</summary>
    public const int CredentialBytesMax = 4 * 1024;

    /// <summary>Bytes of one metadata change: more than the longest statement that can produce one.</summary>
    public const int MetadataChangeBytesMax = 4 * 1024 * 1024;

    /// <summary>Bytes of one metadata Paxos value: a change with its entry id.</summary>
    public const int ConsensusValueBytesMax = MetadataChangeBytesMax + 1_024;

    /// <summary>Metadata changes queued on one node.</summary>
    public const int MetadataChangesWaitingMax = 128;

    /// <summary>Metadata log requests that one node handles at a time.</summary>
    public const int MetadataRequestsMax = 256;

    /// <summary>Metadata log entries in one reply to a node that is catching up.</summary>
    public const int MetadataEntriesPulledMax = 1_000;

    /// <summary>Bytes of the whole metadata, and of one reply with metadata log entries.</summary>
    public const int MetadataBytesMax = 32 * 1024 * 1024;

    /// <summary>Nodes of one cluster.</summary>
    public const int NodesMax = 1_024;

    /// <summary>The highest replication factor that a keyspace can have.</summary>
    public const int ReplicationFactorMax = 100;

    /// <summary>Voters of the metadata log.</summary>
    public const int VotersMax = 5;

    /// <summary>Tokens of one node.</summary>
    public const int TokensPerNode = 16;

    /// <summary>Tenures of one keyspace: token ranges, each with the epoch since which it has had the same replicas.</summary>
    public const int TenuresMax = 1_000_000;

    /// <summary>Raft groups in a cluster: enough for one per possible token, for several keyspaces.</summary>
    public const int GroupsMax = 100_000;

    /// <summary>CQL connections of one node. Further connections are closed as soon as they are accepted.</summary>
    public const int CqlConnectionsMax = 20_000;

    /// <summary>Requests in flight on one CQL connection. Further requests get an Overloaded error.</summary>
    public const int CqlRequestsPerConnectionMax = 4_096;

    /// <summary>Bytes of in-flight and partly received CQL requests on one node. More get an Overloaded error.</summary>
    public const long CqlRequestBytesMax = 256L * 1024 * 1024;

    /// <summary>Bytes of large requests (1 MB or more), or of their responses, that a node processes at a time; the others wait.</summary>
    public const long CqlLargeBytesAtOnceMax = 16L * 1024 * 1024;

    /// <summary>The part of those bytes that may be conditional writes, which replicas store and send several times.</summary>
    public const long CqlLargeConditionalBytesAtOnceMax = 4L * 1024 * 1024;

    /// <summary>Bytes of one CQL response. The protocol's own limit is 256 MB.</summary>
    public const int CqlResponseBytesMax = 128 * 1024 * 1024;

    /// <summary>Bytes per flush to a connection. The next chunk is copied while the receiver processes the one just sent.</summary>
    public const int FlushedBytesMax = 256 * 1024;

    /// <summary>Unsent response bytes for one CQL client at which the node stops reading its requests.</summary>
    public const int CqlUnreadBytesPause = 1024 * 1024;

    /// <summary>Unsent response bytes at which a CQL client is disconnected: more than <see cref="CqlUnreadBytesPause"/> plus the largest response.</summary>
    public const int CqlUnreadBytesMax = CqlResponseBytesMax + (16 * 1024 * 1024);

    /// <summary>Expected response bytes of one CQL connection's in-flight requests. Beyond this, its further requests wait.</summary>
    public const int CqlAnswerBytesAhead = 16 * 1024 * 1024;

    /// <summary>Prepared statements that a node caches. The least recently used are evicted, and clients prepare them again.</summary>
    public const int PreparedStatementsMax = 10_000;

    /// <summary>Recent Unprepared errors whose statement ids a node remembers. Pruning is periodic, so up to twice as many may be kept.</summary>
    public const int PreparedMissesMax = 10_000;

    /// <summary>Bytes of statement text in a node's prepared statement cache.</summary>
    public const long PreparedStatementBytesMax = 64L * 1024 * 1024;

    /// <summary>The bytes of prepared statements that a node keeps across a restart.</summary>
    public const int SavedStatementBytesMax = 1024 * 1024;

    /// <summary>Request traces that a node keeps; the oldest are discarded.</summary>
    public const int TracesMax = 200;

    /// <summary>Characters of a statement, or of a value, in a trace.</summary>
    public const int TraceTextMax = 1_000;

    /// <summary>Bound values recorded in a trace.</summary>
    public const int TraceValuesMax = 32;

    /// <summary>Writes queued for a node's writer loop. More are rejected, and the coordinator counts the replica as overloaded.</summary>
    public const int WriterQueuedWritesMax = 16_384;

    /// <summary>Bytes queued for a node's writer loop: room for a few mutations of the largest size.</summary>
    public const long WriterQueuedBytesMax = 64L * 1024 * 1024;

    /// <summary>Further writes that a full writer queue accepts if they store the node's own state or free space.</summary>
    public const int WriterReservedWrites = 1_024;

    /// <summary>Further bytes for those writes.</summary>
    public const long WriterReservedBytes = 4L * 1024 * 1024;

    /// <summary>From this size on, a client's write waits or is rejected while the writer lags, so that small writes stay fast.</summary>
    public const int WriterLargeWriteBytes = 256 * 1024;

    /// <summary>A batch of the writer loop takes no further write once it has this many bytes, so that one fsync stays short.</summary>
    public const int WriterBatchBytesMax = 1024 * 1024;

    /// <summary>Bytes of one key in the engine: table, token, partition key with its zeros doubled, entry key.</summary>
    public const int DataKeyBytesMax = 16 + (2 * PartitionKeyBytesMax) + EntryKeyBytesMax;

    /// <summary>Ranges in one Merkle tree hash request.</summary>
    public const int TreeRangesMax = 1_024;

    /// <summary>Parts into which a range is split when two replicas differ in it.</summary>
    public const int TreePartsMax = 16;

    /// <summary>Rows of one comparison between replicas.</summary>
    public const int TreeRowsMax = 8_192;

    /// <summary>The largest count of entries read that a Merkle tree reply may report. Every valid reply reports fewer.</summary>
    public const int TreeRowsReadMax = 64 * 1_024;

    /// <summary>Bytes of keys in a repair message, which the last key may overshoot. Room for ten maximum-size keys; far below the frame limit.</summary>
    public const int TreeKeyBytesMax = 4 * 1024 * 1024;

    /// <summary>Times that one repair exchange splits a range at the other replica's request. Enough to fetch 500,000,000 missing rows. Beyond this limit the
    /// exchange fails, so that a faulty replica cannot keep it running forever.</summary>
    public const int TreeCutsMax = 128 * 1_024;

    /// <summary>Recently written keys that a node tracks, so that repair does not mistake writes in flight for differences.</summary>
    public const int RecentKeysMax = 1_000_000;

    /// <summary>Cold reads that may wait for a thread of the storage engine's I/O pool.</summary>
    public const int StorageWorkQueuedMax = 4_096;

    /// <summary>Snapshots that a store may keep, besides automatic ones. Each may pin the disk space of deleted files.</summary>
    public const int SnapshotsMax = 32;

    /// <summary>Characters of the name of a snapshot.</summary>
    public const int SnapshotNameMax = 64;

    /// <summary>Bytes of the path, and of the body, of an admin request that one node forwards to another. 1,024 before 0.11.0.</summary>
    public const int NodeQuestionBytesMax = 1024 * 1024;

    /// <summary>Bytes of the reply to a forwarded admin request: enough for a report on 1,000 tables and 100 nodes.</summary>
    public const int NodeAnswerBytesMax = 16 * 1024 * 1024;

    /// <summary>Bytes that a logged batch may write to one partition of a leader-based table. The mutation is staged in a cell, which a compare-and-set must
    /// read whole.</summary>
    public const int HeldMutationBytesMax = 4 * 1024 * 1024;

    /// <summary>Bytes that one request may write to one partition of a table with a feed. The mutation is stored in a cell.</summary>
    public const int FeedWriteBytesMax = 4 * 1024 * 1024;

    /// <summary>Shards of one feed.</summary>
    public const int FeedShardsMax = 64;

    /// <summary>Feeds and streams, including those that are turned off. Each has two hidden tables.</summary>
    public const int FeedsMax = 200;

    /// <summary>Remembered ids of tables that had a feed and can no longer be undropped. The oldest is forgotten to make room.</summary>
    public const int RetiredTableIdsMax = 10_000;

    /// <summary>Streams of one DynamoDB table: the open one, and those that were closed within the last day.</summary>
    public const int ItemStreamsMax = 16;

    /// <summary>Nesting depth of lists and maps in an item, as in DynamoDB.</summary>
    public const int ItemDepthMax = 32;

    /// <summary>Secondary indexes of one DynamoDB table: 20 global and 5 local, as in DynamoDB.</summary>
    public const int ItemIndexesMax = 25;

    /// <summary>Projected attributes listed by all indexes of one table, as in DynamoDB.</summary>
    public const int ItemProjectedMax = 100;

    /// <summary>Tags of one table, as in DynamoDB.</summary>
    public const int ItemTagsMax = 50;
}
