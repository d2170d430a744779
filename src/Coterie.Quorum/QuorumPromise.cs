using System.Text.Json.Serialization;

namespace Coterie.Quorum;

/// <summary>The consistency guarantee that a read has.</summary>
public enum QuorumPromise
{
    /// <summary>A read sees the latest acknowledged write, whichever data centres coordinate the read and the write.</summary>
    [JsonStringEnumMemberName("strong")]
    Strong,

    /// <summary>A read is sure to see the latest acknowledged write only if both are coordinated in the same data centre.</summary>
    [JsonStringEnumMemberName("strongWithinDatacenter")]
    StrongWithinDatacenter,

    /// <summary>A read may miss the latest acknowledged write.</summary>
    [JsonStringEnumMemberName("eventual")]
    Eventual,
}
