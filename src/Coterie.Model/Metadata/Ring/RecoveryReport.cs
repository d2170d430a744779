namespace Coterie.Model.Metadata.Ring;

/// <summary>A takeover's effects and possible data loss. Members are given by id, and tables as <c>keyspace.table</c>.</summary>
/// <param name="LacksVoters">Whether most of the metadata's voters are gone, silent or have lost their votes.</param>
/// <param name="Groups">The number of Raft groups that can elect no leader.</param>
/// <param name="Emptied">The members that have lost their stores recently, or have not recovered from that.</param>
/// <param name="Unfenced">The members that have lost a store which is not fenced off yet.</param>
/// <param name="Silent">The members that did not answer. The report assumes that their copies are lost.</param>
/// <param name="Starting">The members that are starting, or at another epoch. The report assumes the same of them.</param>
/// <param name="StoppedTables">The tables with rows in those groups. They may lose their latest writes.</param>
/// <param name="LostTables">The tables with a range of which no complete copy is known.</param>
/// <param name="Feeds">The stopped tables whose feeds get a break.</param>
/// <param name="Streams">The stopped tables whose streams are turned off.</param>
public sealed record RecoveryReport(
    bool LacksVoters,
    int Groups,
    IReadOnlyList<string> Emptied,
    IReadOnlyList<string> Unfenced,
    IReadOnlyList<string> Silent,
    IReadOnlyList<string> Starting,
    IReadOnlyList<string> StoppedTables,
    IReadOnlyList<string> LostTables,
    IReadOnlyList<string> Feeds,
    IReadOnlyList<string> Streams)
{
    public static RecoveryReport None { get; } = new(false, 0, [], [], [], [], [], [], [], []);

    public bool LosesMoreThan(RecoveryReport earlier) => Unfenced.Except(earlier.Unfenced).Any()
        || StoppedTables.Except(earlier.StoppedTables).Any()
        || LostTables.Except(earlier.LostTables).Any();
}
