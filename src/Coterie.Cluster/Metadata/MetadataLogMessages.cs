using System.Net;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>Log messages of the metadata components.</summary>
internal static partial class MetadataLogMessages
{
    [LoggerMessage(1, LogLevel.Warning, "Catching up from epoch {Epoch} of the metadata failed: {Problem}")]
    public static partial void CatchUpFailed(this ILogger logger, long epoch, string problem);

    [LoggerMessage(10, LogLevel.Information, "This node was so far behind that it has taken a snapshot of the metadata, of epoch {Epoch}")]
    public static partial void SnapshotTaken(this ILogger logger, long epoch);

    [LoggerMessage(13, LogLevel.Error,
        "Some members have taken over, as if this node and most others were gone for good, and are at epoch {Epoch} of their own "
        + "metadata. This node does not follow them: stop them, and have them join again with empty data directories")]
    public static partial void StaysBehind(this ILogger logger, long epoch);

    [LoggerMessage(2, LogLevel.Warning, "A request about the metadata log from {Node} was refused: {Problem}")]
    public static partial void RequestRefused(this ILogger logger, string node, string problem);

    [LoggerMessage(3, LogLevel.Information, "Metadata epoch {Epoch}: {Change}")]
    public static partial void Decided(this ILogger logger, long epoch, string change);

    [LoggerMessage(14, LogLevel.Warning, "{Change} {Target}: {Warning}")]
    public static partial void DropUnconfirmed(this ILogger logger, string change, string target, string warning);

    [LoggerMessage(4, LogLevel.Critical, "The metadata log is broken, this node must stop")]
    public static partial void LogBroken(this ILogger logger, Exception problem);

    [LoggerMessage(5, LogLevel.Information, "Formation: waiting for {Missing}")]
    public static partial void WaitingFor(this ILogger logger, string missing);

    [LoggerMessage(21, LogLevel.Warning, "Formation: waiting. {Problem}")]
    public static partial void FormationWaits(this ILogger logger, string problem);

    [LoggerMessage(22, LogLevel.Warning, "The name {Name} belongs to another member, so this node is known only by its address")]
    public static partial void NameTaken(this ILogger logger, EndPoint name);

    [LoggerMessage(20, LogLevel.Warning, "{Member} cannot take this node in yet, trying again: {Problem}")]
    public static partial void CannotJoin(this ILogger logger, string member, string problem);

    [LoggerMessage(6, LogLevel.Information, "Formation: the cluster {Name} is formed, with id {Id} and {Count} nodes")]
    public static partial void Formed(this ILogger logger, string name, string id, int count);

    [LoggerMessage(8, LogLevel.Warning, "This voter had lost its store, and with it its promises: it abstains from the epochs up to {Epoch}")]
    public static partial void Recalled(this ILogger logger, long epoch);

    [LoggerMessage(9, LogLevel.Warning,
        "No cluster is formed: {Former} have been members of one and have lost their stores. This node waits for a member that still "
        + "has its store. If there is none, restore a store where one was set aside (store.corrupt-*), or give up what was in it "
        + "and start those nodes with --FormNewCluster=true")]
    public static partial void FormsNoCluster(this ILogger logger, string former);

    [LoggerMessage(11, LogLevel.Information, "The cluster has the new addresses of this node, {Node}: peers {Peer}, CQL {Cql}, admin {Admin}")]
    public static partial void AddressesChanged(this ILogger logger, string node, IPEndPoint peer, IPEndPoint cql, IPEndPoint admin);

    [LoggerMessage(12, LogLevel.Warning, "{Problem}")]
    public static partial void AddressesWait(this ILogger logger, string problem);

    [LoggerMessage(7, LogLevel.Information, "Formation: proposing failed, trying again: {Problem}")]
    public static partial void ProposingFailed(this ILogger logger, string problem);
}
