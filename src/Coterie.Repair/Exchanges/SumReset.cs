using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>
/// Has summed leaves read anew, because replicas that got different writes may still have the same rows. All replicas of the group do so
/// at the same moment, since their later sums agree only if they start from the same rows. See docs/decisions/0004-trees.md.
/// </summary>
internal sealed class SumReset(ExchangeTopic topic, ReplicaRequests replicas, ExchangeFigures figures)
{
    /// <summary>How long to wait for a replica outside the pair. It is not asked again in this exchange if it is late.</summary>
    private static readonly TimeSpan OtherWaitMax = TimeSpan.FromSeconds(5);

    private readonly List<NodeId> _others = [.. topic.Group.Nodes.Except([topic.Driver, topic.Peer])];

    /// <summary>Returns the new hashes of the exchange's two replicas.</summary>
    /// <exception cref="ExchangeFailedException">One of the two did not reply, or refused.</exception>
    /// <exception cref="MalformedDataException">A replica's reply was malformed.</exception>
    public async Task<(RangeHashes Local, RangeHashes Peer)> RunAsync(TreeHashRequest request)
    {
        var body = request.ToBytes();
        var asked = _others.ConvertAll(node => (Node: node, Reply: replicas.TryAskAsync(node, Verb.TreeRehash, body, OtherWaitMax)));
        var (local, peer) = await replicas.HashesAsync(topic.Driver, topic.Peer, Verb.TreeRehash, request);
        var answers = new Dictionary<NodeId, RangeHashes> { [topic.Driver] = local, [topic.Peer] = peer };
        foreach (var (node, reply) in asked)
        {
            if (await reply is { } answer)
            {
                answers[node] = RangeHashes.Read(answer, request.Ranges.Count);
            }
            else
            {
                _others.Remove(node);
            }
        }

        foreach (var suspects in Contradictions(answers))
        {
            figures.AddWrongLeaf(suspects);
        }

        return (local, peer);
    }

    /// <summary>
    /// Finds the leaves whose replicas got the same writes but have different rows, which only a fault can cause. Returns for each the
    /// replicas that disagree with the majority, or all of them if there is none.
    /// </summary>
    internal static IEnumerable<List<NodeId>> Contradictions(Dictionary<NodeId, RangeHashes> answers) =>
        from answer in answers
        from leaf in answer.Value.Replaced.Union(
            from hash in answer.Value.Hashes where hash is { IsKnown: true, IsSummed: false } select new ReplacedSum(hash.Hash, hash.Hash))
        group (Node: answer.Key, leaf.OfRows) by leaf.Summed into copies
        let versions = copies.GroupBy(static copy => copy.OfRows, static copy => copy.Node).ToList()
        where versions.Count > 1
        select versions.Where(version => 2 * version.Count() <= copies.Count()).SelectMany(static version => version).ToList();
}
