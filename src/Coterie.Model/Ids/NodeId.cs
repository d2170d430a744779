namespace Coterie.Model.Ids;

/// <summary>The identity of a node. Chosen once, at its first start, and kept with its data; drivers see it as <c>host_id</c>.</summary>
public readonly record struct NodeId(Guid Value) : IComparable<NodeId>
{
    /// <summary>Orders by value, so that every node iterates over nodes in the same order.</summary>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString("D");
}
