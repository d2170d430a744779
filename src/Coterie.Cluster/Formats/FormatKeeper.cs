using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Formats;

/// <summary>
/// Raises the cluster's format level: by itself when all members have been able to read the next one for a while, at once when an operator says so, and before the
/// node serves where the cluster is below what its program still writes. See docs/decisions/0011-format-levels.md.
/// </summary>
public sealed partial class FormatKeeper(
    NodeId self, IMetadataView metadata, IMetadataChanger changer, Messenger messenger, FormatOptions options, TimeProvider time, ILogger<FormatKeeper> logger)
    : BackgroundLoop
{
    /// <summary>How often it is looked whether all members are there.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MeetTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The members' programs as this node knows them now.</summary>
    public FormatOutlook Outlook() => OutlookOf(metadata.Current.FormatLevel, metadata.Current.Nodes.Keys);

    /// <summary>The level of a cluster that these nodes form.</summary>
    public FormatLevel LevelOfNew(IEnumerable<NodeId> nodes)
    {
        var outlook = OutlookOf(options.Program.LeastWritten, nodes);
        return outlook.RisesByItself ? outlook.Next : outlook.Level;
    }

    /// <summary>
    /// A cluster that was stopped as a whole may be started with a program that no longer writes the cluster's level: its members go up before they serve anybody.
    /// </summary>
    public async Task RaiseToWrittenAsync(CancellationToken cancellationToken)
    {
        while (metadata.Current.FormatLevel < options.Program.LeastWritten)
        {
            await TryRaiseAsync(options.Program.LeastWritten, cancellationToken);
        }
    }

    /// <summary>By an operator. The outcome in words if it was not done; null: the cluster uses the next level.</summary>
    /// <param name="withoutAbsent">Members that are not there do not hold it up.</param>
    public async Task<string?> RaiseAsync(bool withoutAbsent, CancellationToken cancellationToken)
    {
        await MeetAllAsync(cancellationToken);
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
            return $"{string.Join(", ", absent)} cannot be asked which formats it reads. Start it, or raise the level without it: it will then be refused until it runs a version that reads level {outlook.Next}.";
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

    /// <summary>Ends once the cluster is at the program's own level.</summary>
    protected override async Task RunAsync()
    {
        long? readySince = null;
        while (metadata.Current.FormatLevel < options.Program)
        {
            await Task.Delay(LookInterval < options.RaiseAfter ? LookInterval : options.RaiseAfter, time, Stopping);
            var isFirst = metadata.Current.Nodes.Keys.First() == self;
            if (isFirst)
            {
                await MeetAllAsync(Stopping);
            }

            var outlook = Outlook();
            if (!outlook.RisesByItself)
            {
                readySince = null;
                continue;
            }

            // The first of the members proposes, to spare rivalry: all are there.
            readySince ??= time.GetTimestamp();
            if (time.GetElapsedTime(readySince.Value) >= options.RaiseAfter && isFirst)
            {
                await TryRaiseAsync(outlook.Next, Stopping);
            }
        }
    }

    /// <summary>Members say what they read when they are connected to. In a large cluster most are not: this node says something to each of them.</summary>
    private async Task MeetAllAsync(CancellationToken cancellationToken)
    {
        if (!WatchPlan.IsOfEverybody(metadata.Current))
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

    private string NameOf(NodeId node) => metadata.Current.Nodes.GetValueOrDefault(node)?.PeerAddress.ToString() ?? node.ToString();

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
