using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Tests.Golden;

namespace Coterie.Model.Tests.Fuzz;

/// <summary>
/// Bytes from another node may be corrupt in any way. A decoder must accept them or throw <see cref="MalformedDataException"/>, and must
/// not allocate more than input of that size could need.
/// </summary>
public sealed class DecoderFuzzTests
{
    private const int DamagesEach = 4_000;

    // Decoded objects are larger than their bytes, but only by a constant factor, whatever a length field claims.
    private const int BytesForEach = 400;
    private const int BytesAlways = 16 * 1024;

    private delegate void Decode(byte[] source);

    public static TheoryData<string> Formats => ["mutation", "row", "command", "response", "digest", "change", "metadata"];

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_decoder_survives_damage(string format)
    {
        var (seeds, decode) = Of(format);
        Assert.NotEmpty(seeds);
        var random = new Random(7);
        var taken = 0;
        foreach (var seed in seeds)
        {
            decode(seed);
            for (var i = 0; i < DamagesEach; i++)
            {
                taken += Survives(decode, Damaged(seed, random)) ? 1 : 0;
            }
        }

        // If all inputs or none were accepted, the corruption would not be testing anything.
        Assert.InRange(taken, 1, (DamagesEach * seeds.Count) - 1);
    }

    private static bool Survives(Decode decode, byte[] damaged)
    {
        var (limit, isTaken) = (BytesAlways + ((long)damaged.Length * BytesForEach), false);
        Allocation.AssertAtMost(limit, () => isTaken = Accepts(decode, damaged), () => Convert.ToHexString(damaged));
        return isTaken;
    }

    private static bool Accepts(Decode decode, byte[] damaged)
    {
        var failure = Record.Exception(() => decode(damaged));
        if (failure is not (null or MalformedDataException))
        {
            Assert.Fail($"{failure.GetType().Name} from {Convert.ToHexString(damaged)}: {failure}");
        }

        return failure is null;
    }

    private static (IReadOnlyList<byte[]> Seeds, Decode Decode) Of(string format) => format switch
    {
        "mutation" => (Golden("mutations.txt"), ReadMutation),
        "row" => (Rows(), ReadRow),
        "command" => (Golden("reads.txt", "single", "resumed", "range"), source => ReadCommand.Decode(source)),
        "response" => (Golden("reads.txt", "response"), ReadResponseAndWalk),
        "digest" => ([DigestBytes()], source => ReadDigest.Decode(source)),
        "change" => (Golden("../Metadata/golden-changes.txt"), source => MetadataCodec.DecodeChange(source)),
        _ => (Golden("../Metadata/golden-metadata.txt"), source => MetadataCodec.DecodeMetadata(source)),
    };

    /// <summary>Decodes the last word of each line. If names are given, only lines that start with one of them are used.</summary>
    private static IReadOnlyList<byte[]> Golden(string file, params string[] names) =>
        [.. GoldenFile.Read(file).Where(w => w[^1].Length > 2 && (names.Length == 0 || names.Contains(w[0]))).Select(w => Convert.FromHexString(w[^1]))];

    private static List<byte[]> Rows()
    {
        var rows = new List<byte[]>();
        foreach (var mutation in Golden("mutations.txt"))
        {
            var reader = new MutationReader(mutation);
            while (reader.MoveNext())
            {
                rows.Add(reader.Row.ToArray());
            }
        }

        return rows;
    }

    private static byte[] DigestBytes()
    {
        var digest = new ArrayBufferWriter<byte>();
        new ReadDigest(UInt128.MaxValue / 3, new Model.Time.WriteTimestamp(5)).Encode(digest);
        return digest.WrittenSpan.ToArray();
    }

    /// <summary>A mutation that passes validation must be readable to its end without an exception.</summary>
    private static void ReadMutation(byte[] source)
    {
        MutationReader.Validate(source);
        var reader = new MutationReader(source);
        while (reader.MoveNext())
        {
            Walk(reader.Row);
        }
    }

    private static void ReadRow(byte[] source)
    {
        RowMerge.Validate(source);
        Walk(source);
        var merged = new ArrayBufferWriter<byte>();
        RowMerge.Merge(source, source, merged);
        Assert.True(merged.WrittenSpan.SequenceEqual(source), $"a row merged with itself is another: {Convert.ToHexString(source)}");
    }

    private static void ReadResponseAndWalk(byte[] source)
    {
        var response = ReadResponse.Decode(source);
        response.Newest();
        foreach (var row in response.Partitions.SelectMany(p => p.Rows))
        {
            Walk(row.Row.Span);
        }
    }

    private static void Walk(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
        }
    }

    private static byte[] Damaged(byte[] seed, Random random)
    {
        var bytes = seed.ToList();
        for (var i = 0; i <= random.Next(3) && bytes.Count > 0; i++)
        {
            var at = random.Next(bytes.Count);
            switch (random.Next(6))
            {
                case 0:
                    bytes[at] ^= (byte)(1 << random.Next(8));
                    break;
                case 1:
                    bytes[at] = (byte)random.Next(256);
                    break;
                case 2:
                    bytes[at] = 0xFF;
                    break;
                case 3:
                    bytes.RemoveRange(at, random.Next(1, Math.Min(9, bytes.Count - at + 1)));
                    break;
                case 4:
                    bytes.InsertRange(at, bytes.GetRange(at, Math.Min(random.Next(1, 9), bytes.Count - at)));
                    break;
                default:
                    bytes.RemoveRange(at, bytes.Count - at);
                    break;
            }
        }

        return [.. bytes];
    }
}
