namespace Coterie.Simulator.Workloads;

/// <summary>The source of write timestamps.</summary>
public enum TimestampSource : byte
{
    /// <summary>The client sends the protocol's default timestamp, as most drivers do.</summary>
    Client,

    /// <summary>The table has <c>timestamps = 'server'</c>: later writes get greater timestamps, through any node.</summary>
    Server,

    /// <summary>The coordinator's clock, in a table whose replicas do not report newer timestamps.</summary>
    ServerAlone,

    /// <summary>The keyspace is leader-based, and the Raft leader assigns every timestamp.</summary>
    Leader,

    /// <summary>All writes are conditional and use Paxos, which gives each a timestamp above the earlier ones.</summary>
    Agreement,
}

/// <summary>Options for the register workload.</summary>
public sealed record RegisterWorkloadOptions
{
    public string Keyspace { get; init; } = "sim";

    /// <summary>The start of every clustering key. Workloads with different prefixes share partitions, but no row.</summary>
    public string RowPrefix { get; init; } = "";

    /// <summary>The third byte of the clients' addresses, unique among the workloads of a run.</summary>
    public byte Network { get; init; } = 1;

    public int Clients { get; init; } = 5;

    /// <summary>The table's <c>speculative_retry</c>; null for the default.</summary>
    public string? SpeculativeRetry { get; init; }

    public int Keys { get; init; } = 4;

    public double WriteShare { get; init; } = 0.5;

    public ushort WriteConsistency { get; init; } = Quorum;

    public ushort ReadConsistency { get; init; } = Quorum;

    /// <summary>The fraction of reads that are done at ONE and may be stale.</summary>
    public double EventualReadShare { get; init; }

    /// <summary>If set, every third read accepts an age, of up to this much. Its level is QUORUM in place of SERIAL.</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>The fraction of writes that are compare-and-sets. In a leaderless keyspace it must be 0 or 1.</summary>
    public double ConditionalShare { get; init; }

    /// <summary>The serial consistency level of conditional writes, or null for the default, which involves all replicas.</summary>
    public ushort? SerialConsistency { get; init; }

    /// <summary>The <c>coterie.required</c> payload of writes: how many replicas must reply. 0 uses the consistency level.</summary>
    public int WriteRequired { get; init; }

    public int ReadRequired { get; init; }

    public TimestampSource Timestamps { get; init; }

    /// <summary>Client timestamps are rounded down to a multiple of this, to produce ties.</summary>
    public TimeSpan TimestampGrain { get; init; } = TimeSpan.FromMicroseconds(1);

    /// <summary>Client clocks are off by up to this much.</summary>
    public TimeSpan ClientSkew { get; init; }

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum pause between two requests of a client.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The number of data centres. Clients are assigned round-robin and use only their own data centre's nodes.</summary>
    public int Datacenters { get; init; } = 1;

    /// <summary>Whether to check each data centre's reads and acknowledged writes separately, as LOCAL_QUORUM guarantees.</summary>
    public bool IsJudgedPerDatacenter { get; init; }

    public const ushort Any = 0x0000;
    public const ushort One = 0x0001;
    public const ushort Quorum = 0x0004;
    public const ushort All = 0x0005;
    public const ushort LocalQuorum = 0x0006;
    public const ushort EachQuorum = 0x0007;
    public const ushort Serial = 0x0008;
    public const ushort LocalSerial = 0x0009;
    public const ushort LocalOne = 0x000A;
}
