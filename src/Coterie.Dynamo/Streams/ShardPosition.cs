using System.Globalization;
using Coterie.Dynamo.Requests;

namespace Coterie.Dynamo.Streams;

/// <summary>A place in a shard. Its text is the shard iterator, which any node accepts, and which never expires.</summary>
/// <param name="Next">The number of the next record to read, or <see cref="Oldest"/>.</param>
public sealed record ShardPosition(DynamoStream Stream, int Shard, long Next, string Region)
{
    /// <summary>The number before a shard's first record. It stands for the oldest record that is kept when the iterator is used.</summary>
    public const long Oldest = 0;

    /// <summary>No shard gets this far, and sums of smaller numbers cannot overflow.</summary>
    private const long NumberMax = long.MaxValue / 2;

    private const int SequenceLengthMin = 21;
    private const int SequenceLengthMax = 40;

    /// <summary>The last number of the shard if it is closed; otherwise null.</summary>
    public long? End => Stream.EndOf(Shard);

    internal string Iterator => $"{Stream.ArnIn(Region)}|{Stream.IdOf(Shard)}|{Next}";

    /// <summary>SDKs demand 21 digits. A leading one keeps them, also when a client stores the number as an integer.</summary>
    internal static string SequenceOf(long number) => $"1{number:D20}";

    internal static long NumberOf(Fields sequence) =>
        sequence.AsString(SequenceLengthMin, SequenceLengthMax) is ['1', .. var digits] && digits.Length == SequenceLengthMin - 1 && Parse(digits) is { } number
            ? number
            : throw DynamoException.Validation("Invalid SequenceNumber");

    internal static ShardPosition Of(string iterator, DynamoScope scope)
    {
        if (iterator.Split('|') is not [var arn, var shard, var digits] || Parse(digits) is not { } next)
        {
            throw DynamoException.Validation("Invalid ShardIterator");
        }

        var stream = DynamoStream.Find(arn, scope);
        return new ShardPosition(stream, stream.ShardOf(shard), next, scope.Region);
    }

    private static long? Parse(string digits) => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number < NumberMax ? number : null;
}
