using System.Buffers.Binary;
using Coterie.Cli.Migrate.Rows;
using Coterie.Model;

namespace Coterie.Cli.Tests.Migrate;

public sealed class CellReaderTests
{
    private static readonly ValueColumn Map = new("m", false, CellKind.Elements, IsMap: true);

    [Fact]
    public void Each_map_entry_has_its_own_timestamp_and_TTL()
    {
        var cell = CellReader.Read(Map, List(2, [1], [10], [2], [20]), Longs(5, 7), Ints(0, 60))!;

        Assert.Equal([new Stamp(5, 0), new Stamp(7, 60)], cell.Elements!.Select(static element => element.Stamp));
        Assert.Equal(cell.Value.ToArray(), CellReader.Join([.. cell.Elements!.Select(static element => element.Entry)]).ToArray());
        Assert.Equal(List(2, [1], [2]).ToArray(), CellReader.Join([.. cell.Elements!.Select(static element => element.Key)]).ToArray());
    }

    [Fact]
    public void A_collection_copied_whole_has_the_newest_timestamp_and_expires_only_if_all_elements_do()
    {
        var list = Map with { Kind = CellKind.Whole, IsMap = false };

        Assert.Equal(new Stamp(7, 60), CellReader.Read(list, List(2, [1], [2]), Longs(7, 5), Ints(30, 60))!.Stamp);
        Assert.Equal(new Stamp(7, 0), CellReader.Read(list, List(2, [1], [2]), Longs(7, 5), Ints(30, null))!.Stamp);
        Assert.Equal(new Stamp(null, 0), CellReader.Read(list, List(2, [1], [2]), null, null)!.Stamp);
    }

    [Fact]
    public void The_number_of_timestamps_must_match_the_number_of_elements() => Assert.Throws<MalformedDataException>(() => CellReader.Read(Map, List(1, [1], [10]), Longs(5, 7), Ints(0, 0)));

    [Fact]
    public void A_null_value_gives_no_cell() => Assert.Null(CellReader.Read(Map, null, null, null));

    private static ReadOnlyMemory<byte> Longs(params long?[] values) =>
        List(values.Length, [.. values.Select(static value => value is { } number ? BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(number)) : null)]);

    private static ReadOnlyMemory<byte> Ints(params int?[] values) =>
        List(values.Length, [.. values.Select(static value => value is { } number ? BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(number)) : null)]);

    private static ReadOnlyMemory<byte> List(int count, params byte[]?[] values) =>
        (byte[])[.. Length(count), .. values.SelectMany(static value => (byte[])[.. Length(value?.Length ?? -1), .. value ?? []])];

    private static byte[] Length(int value) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(value));
}
