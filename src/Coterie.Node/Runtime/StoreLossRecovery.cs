using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Replica.Deletes;
using Coterie.Replica.Local;
using Coterie.Replica.Paxos;

namespace Coterie.Node.Runtime;

/// <summary>
/// Who this node is, and what it has lost of what it was: the end of its writes, or its whole store. Each loss is durable before anybody can rely on what is
/// gone. See docs/decisions/0007-complete-or-incomplete.md.
/// </summary>
internal sealed class StoreLossRecovery(NodeContext node)
{
    private bool _mayHaveLostWrites;

    private long Now => node.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The identity in the store; chosen now if there is none.</summary>
    /// <exception cref="IOException">It could not be made durable.</exception>
    public async Task<NodeId> IdentityAsync()
    {
        if (node.State.NodeId() is { } known)
        {
            _mayHaveLostWrites = node.Parts.MayHaveLostWrites;
            return known;
        }

        var chosen = new NodeId(node.Parts.Ids.NextGuid());
        await node.State.SetNodeIdAsync(chosen);
        return chosen;
    }

    /// <summary>If the machine went down while writes were not synced: that they are lost is durable before anybody can ask for them.</summary>
    public async Task RecordLostWritesAsync(Horizons deletes)
    {
        if (!_mayHaveLostWrites)
        {
            return;
        }

        var agreements = new AgreementMemory(node.Engine, node.Writer, deletes.LastLoss);
        await deletes.RecordDataLossAsync(Now);
        if (!agreements.IsLost)
        {
            await agreements.NoteWholeAsync(deletes.LastLoss);
        }

        _mayHaveLostWrites = false;
        if (node.Options.Joins || node.Options.InitialNodes.Length > 1)
        {
            node.Log.WritesLost();
        }
        else
        {
            node.Log.WritesLostAlone();
        }
    }

    /// <summary>
    /// The store is lost, and the cluster knows this node as a member. That it has forgotten its votes and its writes is durable before the identity is: it never is
    /// that member and does not know it.
    /// </summary>
    public async Task AdoptIdentityAsync(NodeId member)
    {
        node.Log.StoreLost(member);
        await MetadataService.ForgetAsync(new EngineMetadataStore(node.Engine, node.Writer, (level, _) => node.Engine.RaiseFormatAsync(level).AsTask()));
        await Horizons.RecordStoreLossAsync(node.Engine, node.Writer, Now);
        await node.State.SetNodeIdAsync(member);
    }
}
