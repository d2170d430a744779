using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;

namespace Coterie.Coordinator.Counters;

/// <summary>A counter update that is waiting for its reply.</summary>
/// <param name="Body">The request as received (<see cref="CountRequest"/>).</param>
/// <param name="Head">The decoded header of the body.</param>
internal sealed record PendingCount(byte[] Body, CountRequest Head, long Deadline, ReplyTo Reply)
{
    public ReadOnlyMemory<byte> Increments => Body.AsMemory(Head.HeadBytes);

    /// <summary>Whether two updates can share one write: same partition, same consistency level, and both or neither have an increment id.</summary>
    public bool CanCombineWith(PendingCount other) =>
        Head.Requirement == other.Head.Requirement && Head.Id is null == other.Head.Id is null
        && new MutationReader(Increments.Span).PartitionKey.SequenceEqual(new MutationReader(other.Increments.Span).PartitionKey);
}
