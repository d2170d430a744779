using Coterie.Cluster.Ring;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads;

/// <summary>Reads of partitions that have the same replicas, and so share one round of <see cref="ManyReads"/>.</summary>
internal sealed class ReadGroup(ReplicaSet replicas, int capacity)
{
    /// <summary>
    /// The most bytes of keys that a grouped read may have. A read with longer keys is not grouped, to keep the message small.
    /// </summary>
    private const int KeyBytesMax = 2 * 1024;

    public ReplicaSet Replicas => replicas;

    public List<ReadCommand> Commands { get; } = new(capacity);

    /// <summary>The position of each command in the list that was grouped.</summary>
    public List<int> Positions { get; } = new(capacity);

    /// <summary>Groups those commands that are small and share their replicas with another.</summary>
    public static List<ReadGroup> Of(IReadOnlyList<ReadCommand> commands, ReplicaMap map)
    {
        var groups = new List<ReadGroup>();
        for (var i = 0; i < commands.Count; i++)
        {
            if (IsSmall(commands[i]))
            {
                var group = GroupFor(map.Lookup(commands[i].Token), groups, commands.Count - i);
                group.Commands.Add(commands[i]);
                group.Positions.Add(i);
            }
        }

        groups.RemoveAll(static group => group.Commands.Count == 1);
        return groups;
    }

    /// <summary>
    /// Takes the next reply from each replica's message. Returns the first of these replies if all have the same rows,
    /// and otherwise an empty buffer.
    /// </summary>
    /// <exception cref="MalformedDataException">A message has no further reply.</exception>
    public static ReadOnlyMemory<byte> TakeAgreed(ReadOnlyMemory<byte>[] messages)
    {
        var first = ManyReads.TakeReply(ref messages[0]);
        var isAgreed = !first.IsEmpty;
        for (var i = 1; i < messages.Length; i++)
        {
            var other = ManyReads.TakeReply(ref messages[i]);
            isAgreed = isAgreed && !other.IsEmpty && ReadReply.ResponseOf(first.Span).SequenceEqual(ReadReply.ResponseOf(other.Span));
        }

        return isAgreed ? first : default;
    }

    private static ReadGroup GroupFor(ReplicaSet replicas, List<ReadGroup> groups, int commandsLeft)
    {
        foreach (var group in groups)
        {
            if (group.Commands.Count < ManyReads.CountMax && group.Replicas.HasSameQuorums(replicas))
            {
                return group;
            }
        }

        groups.Add(new ReadGroup(replicas, Math.Min(commandsLeft, ManyReads.CountMax)));
        return groups[^1];
    }

    private static bool IsSmall(ReadCommand command)
    {
        if (command is not { PartitionKey.Length: var bytes, Slices.Count: <= ManyReads.SlicesMax })
        {
            return false;
        }

        for (var i = 0; i < command.Slices.Count; i++)
        {
            bytes += command.Slices[i].Start.Length + command.Slices[i].End.Length;
        }

        return bytes <= KeyBytesMax;
    }
}
