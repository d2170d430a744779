using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring;

/// <summary>A list of nodes as a dictionary key. Two are equal if they have the same ids in the same order.</summary>
internal readonly record struct NodeSequence(IReadOnlyList<NodeInfo> Nodes)
{
    public bool Equals(NodeSequence other)
    {
        var isSame = Nodes.Count == other.Nodes.Count;
        for (var i = 0; isSame && i < Nodes.Count; i++)
        {
            isSame = Nodes[i].Id == other.Nodes[i].Id;
        }

        return isSame;
    }

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        for (var i = 0; i < Nodes.Count; i++)
        {
            hash.Add(Nodes[i].Id);
        }

        return hash.ToHashCode();
    }
}
