namespace Coterie.Raft.Tests.Harness;

/// <summary>The rules for the code that drives a Raft core and does its I/O. Tests disable one at a time and expect a violation.</summary>
internal sealed record HarnessRules
{
    public static HarnessRules All { get; } = new();

    /// <summary>A vote is durable before it is sent (Raft figure 2, persistent state).</summary>
    public bool SyncsVotesFirst { get; init; } = true;

    /// <summary>Entries are durable before they are acknowledged to the leader (Raft §5.3).</summary>
    public bool SyncsEntriesFirst { get; init; } = true;

    /// <summary>No message that a member sent before it lost its disk is delivered afterwards.</summary>
    public bool ClosesOldConnections { get; init; } = true;

    /// <summary>A member that lost its disk counts towards quorums again only once it has all entries that were committed when it asked the others.</summary>
    public bool CatchesUpBeforeItCounts { get; init; } = true;

    /// <summary>A member that lost its disk is notified of that when it starts.</summary>
    public bool KnowsThatItsDiskIsLost { get; init; } = true;
}
