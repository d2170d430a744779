using Coterie.Backups.Context;
using Coterie.Model.Messages;

namespace Coterie.Backups.Writing;

/// <summary>Lets one node of the cluster coordinate a backup at a time: it sets its flag, and then asks the others for theirs.</summary>
/// <remarks>
/// A node that does not answer counts as idle, so a dead coordinator blocks nothing. Two backups can then overlap. That is safe, but
/// each node takes part in only one, so they may be incomplete.
/// </remarks>
internal sealed class BackupTurn(IBackupCluster cluster)
{
    public const string Path = "/backup-turn";

    private const int Locked = 423;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private bool _isTaken;

    public NodeQuestionReply Answer() =>
        Volatile.Read(ref _isTaken) ? NodeQuestionReply.Line(Locked, "this node coordinates a backup") : NodeQuestionReply.Line(
            200, "idle");

    /// <param name="members">The nodes that take part in the backup.</param>
    public async Task<bool> TryTakeAsync(IEnumerable<NodeId> members, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isTaken, true))
        {
            return false;
        }

        var isFree = false;
        try
        {
            var others = members.Where(member => member != cluster.Self && cluster.IsAlive(member));
            var answers =
                await Task.WhenAll(others.Select(member => cluster.AskAsync(member, Path, [], Timeout, cancellationToken).AsTask()));
            isFree = answers.All(static answer => answer.Status != Locked);
            return isFree;
        }
        finally
        {
            Volatile.Write(ref _isTaken, isFree);
        }
    }

    public void Release() => Volatile.Write(ref _isTaken, false);
}
