using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Updates this node's addresses and name in the metadata. A member keeps its id when it restarts at new addresses. Before serving
/// clients, it checks that no other node replies under that id, and commits the change. See <c>docs/decisions/0015-addresses.md</c>.
/// </summary>
/// <param name="catchUp">Fetches newer metadata that a peer is known to have.</param>
/// <param name="fail">Stops the node if another node takes its place while it runs.</param>
public sealed class AddressUpdater(
    BootstrapSettings settings,
    MetadataService metadata,
    MemberSearch search,
    NameResolver names,
    Func<ValueTask> catchUp,
    TimeProvider time,
    Action<Exception> fail,
    ILogger<AddressUpdater> logger) : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a refused address change is retried: the address's old owner may be about to move, or the metadata may be stale.</summary>
    private static readonly TimeSpan RefusedMax = TimeSpan.FromSeconds(15);

    private readonly MetadataService _metadata = metadata;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _gate = new();
    private Task _following = Task.CompletedTask;

    /// <summary>Whether the metadata has this node's current addresses, or does not list the node at all.</summary>
    public bool IsUpToDate => Known is not { } known || Self(known).Equals(known);

    /// <summary>Why the addresses are not recorded yet; null if they are.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>The configured name, if the cluster's format has names and no other member has this one.</summary>
    private MemberName? UsableName => _metadata.Current.FormatLevel >= MemberName.Since && !IsNameTaken ? settings.Self.Name : null;

    private bool IsNameTaken => _metadata.Current.MemberWith(settings.Self.Name) is { } namesake && namesake != settings.Self.Id;

    private bool HasAddressesAndName => IsUpToDate && (Known is not { } known || Equals(known.Name, UsableName));

    private NodeInfo? Known => _metadata.Current.Nodes.GetValueOrDefault(settings.Self.Id);

    /// <summary>Completes when the metadata has this node's addresses. Waits indefinitely for a majority of the voters.</summary>
    /// <exception cref="BootstrapException">Another node replies under this member's id, or the cluster refuses the addresses.</exception>
    public Task UpdateAsync(CancellationToken cancellationToken) =>
        UpdateUntilAsync(() => IsUpToDate && !_metadata.MustFencePredecessor, cancellationToken);

    /// <summary>Whether another process answers as this member, or no node could be asked about that.</summary>
    public async Task<bool> MayRunElsewhereAsync(CancellationToken cancellationToken) =>
        await FindElsewhereAsync(cancellationToken) is not { There: null, Reached: > 0 };

    /// <summary>Starts recording this node's name, and its addresses if a change such as one from before a restart overwrites them.</summary>
    public void Start()
    {
        if (IsNameTaken)
        {
            logger.NameTaken(settings.Self.Name!);
        }

        _metadata.Changed += OnChanged;
        Follow();
    }

    public async ValueTask DisposeAsync()
    {
        _metadata.Changed -= OnChanged;
        _stopping.Cancel();
        Task following;
        using (_gate.Enter())
        {
            following = _following;
        }

        await following;
        _stopping.Dispose();
    }

    private async Task UpdateUntilAsync(Func<bool> isDone, CancellationToken cancellationToken)
    {
        long? refusedSince = null;
        while (!isDone())
        {
            if (_metadata.MustFencePredecessor)
            {
                // The entry that records the loss also fences off any process at the old address, so it must come first.
                Obstacle = "it has lost its store, and waits until its old process is gone and the other voters have recorded the loss";
                await Task.Delay(Pause, time, cancellationToken);
                continue;
            }

            var hasAskedOthers = IsUpToDate || _metadata.HasFencedPredecessor || await CheckAloneAsync(cancellationToken) > 0;
            await catchUp();
            if (isDone())
            {
                break;
            }

            var (problem, isRefusal) = await TryChangeAsync(hasAskedOthers, cancellationToken);
            if (problem is null)
            {
                continue;
            }

            if (problem != Obstacle && !IsUpToDate)
            {
                logger.AddressesWait(problem);
                Obstacle = problem;
            }

            refusedSince = isRefusal ? refusedSince ?? time.GetTimestamp() : null;
            if (refusedSince is { } since && time.GetElapsedTime(since) > RefusedMax)
            {
                throw new BootstrapException(problem);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }

        Obstacle = null;
    }

    private void OnChanged(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Nodes, after.Nodes) || before.FormatLevel != after.FormatLevel)
        {
            Follow();
        }
    }

    private void Follow()
    {
        using (_gate.Enter())
        {
            if (!HasAddressesAndName && _following.IsCompleted && !_stopping.IsCancellationRequested)
            {
                _following = FollowAsync();
            }
        }
    }

    private async Task FollowAsync()
    {
        // Yield, so that the update runs outside the metadata change callback and its lock.
        await Task.Yield();
        try
        {
            await UpdateUntilAsync(() => HasAddressesAndName, _stopping.Token);
        }
        catch (BootstrapException problem)
        {
            fail(problem);
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <returns>The number of other nodes reached.</returns>
    private async Task<int> CheckAloneAsync(CancellationToken cancellationToken)
    {
        var self = settings.Self;
        var (there, reached) = await FindElsewhereAsync(cancellationToken);
        return there is null ? reached : throw new BootstrapException(DuplicateMemberMessage(self.Id, there, self.PeerAddress));
    }

    private Task<(IPEndPoint? There, int Reached)> FindElsewhereAsync(CancellationToken cancellationToken)
    {
        var self = settings.Self;
        var others = _metadata.Current.Nodes.Values.Where(node => node.Id != self.Id).ToList();
        var places = settings.Resolved(names).AllNodes
            .Concat(others.Select(static node => node.PeerAddress))
            .Concat(others.Select(node => node.Name is { } name ? names.Resolve(name) : null));
        return search.FindElsewhereAsync(self.Id, places.OfType<IPEndPoint>(), cancellationToken);
    }

    /// <returns>Why the update failed (null on success), and whether that was a refusal and not a lack of replies.</returns>
    private async Task<(string? Problem, bool IsRefusal)> TryChangeAsync(bool hasAskedOthers, CancellationToken cancellationToken)
    {
        var metadata = _metadata.Current;
        var self = settings.Self;
        if (!hasAskedOthers && metadata.Nodes.Count > 1)
        {
            return ("This node's addresses have changed, and it will serve clients once the cluster has agreed on them: no other member has been reached.", false);
        }

        if (metadata.FormatLevel < ChangeAddresses.Since)
        {
            return (
                $"This node is known at {metadata.Nodes[self.Id].PeerAddress}, and the cluster's format level is {metadata.FormatLevel}: addresses can be changed from level "
                + $"{ChangeAddresses.Since} on. Start it with the addresses that it had, until all nodes run {ChangeAddresses.Since.FirstVersion} or later and the level has risen.",
                true);
        }

        if (_metadata.IsReplaced)
        {
            return (new ReplacedStoreException().Message, true);
        }

        if (UsableName is not null && metadata.MemberAt(self.PeerAddress) is { } holder && holder != self.Id
            && await search.ClaimsThisAddressAsync(holder, cancellationToken))
        {
            return ($"{self.Name} resolved to {self.PeerAddress}, but {metadata.Nodes[holder].Label} is running there.", true);
        }

        try
        {
            var change = new ChangeAddresses(self.Id, self.PeerAddress, self.CqlAddress, self.AdminAddress) { Name = UsableName };
            var result = await _metadata.ChangeAsync(change, cancellationToken);
            if (result.Outcome.Refusal != ChangeRefusal.None)
            {
                return ($"The addresses of this node, {self.Id}, cannot be changed: {result.Outcome.Message}.", true);
            }

            logger.AddressesChanged(self.Id.ToString(), self.PeerAddress, self.CqlAddress, self.AdminAddress);
            return (null, false);
        }
        catch (MetadataUnavailableException problem)
        {
            return ($"This node's addresses have changed, and it will serve clients once the cluster has agreed on them: {problem.Message}.", false);
        }
    }

    /// <summary>Returns this node's metadata record with its current addresses.</summary>
    private NodeInfo Self(NodeInfo known) => known with
    {
        PeerAddress = settings.Self.PeerAddress,
        CqlAddress = settings.Self.CqlAddress,
        AdminAddress = settings.Self.AdminAddress,
    };

    internal static string DuplicateMemberMessage(NodeId member, IPEndPoint there, IPEndPoint here) =>
        $"The member {member} answers at {there}, and the node at {here} would be the same one: two nodes with one identity would count as one replica. Stop one of them; "
        + "if this one runs on a copy of the other's data, or is meant to be a new node, it needs its own data and its own address.";
}
