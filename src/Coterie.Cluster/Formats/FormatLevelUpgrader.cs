using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Formats;

/// <summary>
/// Raises the cluster's format level: automatically once all members have supported the next level for a while, immediately on an
/// operator's command, and at startup if the level is older than this program can write. See docs/decisions/0011-format-levels.md.
/// </summary>
public sealed partial class FormatLevelUpgrader(
    NodeId self, IMetadataView metadata, IMetadataChanger changer, Messenger messenger, FormatOptions options, TimeProvider time, ILogger<FormatLevelUpgrader> logger)
    : BackgroundLoop
{
    /// <summary>How often to check whether all members are connected.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MeetTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The format levels that the members support, as currently known to this node.</summary>
    public FormatOutlook Outlook() => OutlookOf(metadata.Current.FormatLevel, metadata.Current.Nodes.Keys);

    /// <summary>The initial format level for a new cluster of these nodes.</summary>
    public FormatLevel LevelOfNew(IEnumerable<NodeId> nodes)
    {
        var outlook = OutlookOf(options.Program.LeastWritten, nodes);
        return outlook.RisesByItself ? outlook.Next : outlook.Level;
    }

    /// <summary>Raises the cluster's format level to the lowest level that this program can write, before clients are served. This is needed when a whole
    /// cluster is stopped and restarted with a much newer program.</summary>
    public async Task RaiseToWrittenAsync(CancellationToken cancellationToken)
    {
        while (metadata.Current.FormatLevel < options.Program.LeastWritten)
        {
            await TryRaiseAsync(options.Program.LeastWritten, cancellationToken);
        }
    }

    /// <summary>Raises the level on an operator's command. Returns null on success, otherwise the reason for the failure.</summary>
    /// <param name="withoutAbsent">Whether to proceed even if some members are unreachable.</param>
    public async Task<string?> RaiseAsync(bool withoutAbsent, CancellationToken cancellationToken)
    {
        await ConnectToAllAsync(cancellationToken);
        var outlook = Outlook();
        if (!outlook.CanRise)
        {
            var old = outlook.Members.Where(member => member.Reads <= outlook.Level).Select(member => NameOf(member.Node)).ToList();
            return outlook.Level == options.Program
                ? $"The cluster uses format level {outlook.Level} already, the highest that this program knows."
                : $"Not all members read a later format level than {outlook.Level}: {string.Join(", ", old)} must be started with a later version first.";
        }

        var absent = outlook.Absent.Select(member => NameOf(member.Node)).ToList();
        if (absent.Count > 0 && !withoutAbsent)
        {
            return $"{string.Join(", ", absent)} cannot be asked which formats it reads. Start it, or raise the level without it: "
                + $"it will then be refused until it runs a version that reads level {outlook.Next}.";
        }

        try
        {
            await changer.ChangeAsync(new RaiseFormatLevel(outlook.Next), cancellationToken);
            return null;
        }
        catch (MetadataUnavailableException problem)
        {
            return $"The format level was not raised: {problem.Message}.";
        }
    }

    /// <summary>Raises the format level whenever all members are ready. Ends once the cluster has reached this program's highest level.</summary>
    protected override async Task RunAsync()
    {
        long? readySince = null;
        while (metadata.Current.FormatLevel < options.Program)
        {
            await Task.Delay(CheckInterval < options.RaiseAfter ? CheckInterval : options.RaiseAfter, time, Stopping);
            var isFirst = metadata.Current.Nodes.Keys.First() == self;
            if (isFirst)
            {
                await ConnectToAllAsync(Stopping);
            }

            var outlook = Outlook();
            if (!outlook.RisesByItself)
            {
                readySince = null;
                continue;
            }

            // Only the first member proposes, to avoid contention. All members are up at this point.
            readySince ??= time.GetTimestamp();
            if (time.GetElapsedTime(readySince.Value) >= options.RaiseAfter && isFirst)
            {
                await TryRaiseAsync(outlook.Next, Stopping);
            }
        }
    }

    /// <summary>Connects to every member that is not connected yet, to learn its format level. In a large cluster, many are not connected.</summary>
    private async Task ConnectToAllAsync(CancellationToken cancellationToken)
    {
        if (!WatchPlan.IsFullMesh(metadata.Current))
        {
            var met = messenger.Peers().Where(static peer => peer.IsConnected).Select(static peer => peer.Node).ToHashSet();
            var others = metadata.Current.Nodes.Keys.Where(node => node != self && !met.Contains(node));
            await Task.WhenAll(others.Select(node => messenger.AskAsync(node, Verb.Heartbeat, new byte[HeartbeatBody.LeastBytes], MeetTimeout, cancellationToken)));
        }
    }

    private FormatOutlook OutlookOf(FormatLevel level, IEnumerable<NodeId> nodes)
    {
        var peers = messenger.Peers().Where(static peer => peer.Node is not null && peer.Reads is not null).ToLookup(static peer => peer.Node!.Value);
        return FormatOutlook.Of(level, nodes.Select(node => node == self
            ? new MemberFormat(node, options.Program, options.Hold)
            : new MemberFormat(node, peers[node].FirstOrDefault()?.Reads, peers[node].Any(static peer => peer.HoldsFormatLevel))));
    }

    private string NameOf(NodeId node) => metadata.Current.Nodes.GetValueOrDefault(node)?.PeerEndPoint.ToString() ?? node.ToString();

    private async Task TryRaiseAsync(FormatLevel level, CancellationToken cancellationToken)
    {
        try
        {
            await changer.ChangeAsync(new RaiseFormatLevel(level), cancellationToken);
            LogRaised(metadata.Current.FormatLevel);
        }
        catch (MetadataUnavailableException problem)
        {
            LogNotRaised(level, problem.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "The cluster uses format level {Level} now. Earlier programs cannot read what it stores from here on")]
    private partial void LogRaised(FormatLevel level);

    [LoggerMessage(LogLevel.Warning, "The format level was not raised to {Level}, trying again: {Problem}")]
    private partial void LogNotRaised(FormatLevel level, string problem);
}
