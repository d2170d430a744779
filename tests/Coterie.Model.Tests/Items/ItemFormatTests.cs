using System.Buffers;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Tests.Golden;

namespace Coterie.Model.Tests.Items;

public sealed class ItemFormatTests
{
    private static readonly Item Key = new(new() { ["id"] = ItemValue.Of("k") });

    private static readonly Item OfEachKind = new(new(Key.Attributes)
    {
        ["s"] = ItemValue.Of("für"),
        ["n"] = ItemValue.Of(ItemNumber.Parse("-12.50")),
        ["b"] = ItemValue.OfBytes(ItemKind.B, new byte[] { 0, 255 }),
        ["ss"] = ItemValue.OfSet(ItemKind.SS, [ItemValue.Of("b"), ItemValue.Of("a")]),
        ["ns"] = ItemValue.OfSet(ItemKind.NS, [ItemValue.Of(ItemNumber.Parse("1e-130")), ItemValue.Of(ItemNumber.Parse(new string('9', 38) + "e88"))]),
        ["bs"] = ItemValue.OfSet(ItemKind.BS, [ItemValue.OfBytes(ItemKind.B, default)]),
        ["l"] = ItemValue.OfList([ItemValue.True, ItemValue.Null, ItemValue.Of(0), ItemValue.Of(Key)]),
    });

    private static readonly Guid Attempt = new(7, 0, 0, new byte[8]);

    private static readonly ChangeItemTable Priced = new(ItemSchema.Keyspace, "orders", Attempt, new ItemTable("orders", DateTimeOffset.UnixEpoch)
    {
        IsProtected = true,
        Class = TableClass.InfrequentAccess,
        Throughput = new(null, Ceiling: new Capacity(-1, 2), Warm: new Capacity(3, 4)),
    });

    private static readonly (string Name, StoredItem Stored)[] Cells =
    [
        ("key-only", new StoredItem(Key)),
        ("each-kind", new StoredItem(OfEachKind) { Entries = [new EntryMark(-2, 1_700_000_000_000_000)] }),
        ("held-for-a-put", StoredItem.Nothing with { Intent = new ItemIntent("token", Attempt, Writes: true, Key) }),
        ("held-for-a-delete", new StoredItem(Key) { Intent = new ItemIntent("token", Attempt, Writes: true, null) }),
        ("held-for-a-check", new StoredItem(Key) { Intent = new ItemIntent("token", Attempt, Writes: false, null) }),
    ];

    [Fact]
    public void An_item_with_many_values_is_read_without_decoding_them_and_equals_the_written_one()
    {
        var numbers = Enumerable.Range(0, 300).ToList();
        var list = ItemValue.OfList([.. numbers.Select(static _ => ItemValue.Of(OfEachKind))]);
        var item = new Item(new(OfEachKind.Attributes)
        {
            ["lists"] = ItemValue.OfList([ItemValue.Null, list, ItemValue.OfList([])]),
            ["set"] = ItemValue.OfSet(ItemKind.NS, numbers.Select(static number => ItemValue.Of(number))),
            ["map"] = ItemValue.Of(new Item(numbers.ToDictionary(static number => $"ü{number}", static _ => ItemValue.True))),
            ["strings"] = ItemValue.OfList([.. Enumerable.Repeat(ItemValue.Of("a"), 100_000)]),
        });
        var (cell, again) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        ItemCodec.Write(cell, new StoredItem(item) { Intent = new ItemIntent("t", Attempt, true, item) }, Key);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var stored = ItemCodec.Read(cell.WrittenMemory, Key);
        Assert.Equal("für", stored.Item!["s"]!.Text);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * cell.WrittenCount);

        ItemCodec.Write(again, stored, Key);
        Assert.Equal(cell.WrittenSpan, again.WrittenSpan);
        foreach (var read in new[] { stored.Item, stored.Intent!.Item!, ItemCodec.Compact(item) })
        {
            Assert.Equal((item, item.Size, item.Depth), (read, read.Size, read.Depth));
            Assert.All(item.Attributes.Keys, at => Assert.Equal((item[at]!.Size, item[at]!.Depth), (read[at]!.Size, read[at]!.Depth)));
            Assert.Equal(ItemJson.ToUtf8(item), ItemJson.ToUtf8(read));
        }
    }

    [Fact]
    public void One_part_of_a_large_list_or_map_is_read_without_decoding_the_others()
    {
        const int Count = 20_000;
        var numbers = Enumerable.Range(0, Count).Select(static number => ItemValue.Of($"{number}")).ToList();
        var item = ItemCodec.Compact(new Item(new()
        {
            ["list"] = ItemValue.OfList([.. numbers]),
            ["map"] = ItemValue.Of(new Item(numbers.ToDictionary(static number => number.Text))),
        }));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var (list, map) = (item["list"]!, item["map"]!.Members);
        var found = (list.ElementCount, list.ElementAt(Count - 1).Text, map.Count, map["77"]!.Text);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20 * Count);
        Assert.Equal((Count, "19999", Count, "77"), found);
        Assert.Equal((true, false), (list.Contains(numbers[^1]), list.Contains(ItemValue.Null)));
        Assert.Null(map["none"]);
    }

    [Fact]
    public void The_encoding_matches_the_golden_file() => GoldenFile.Check("items.txt",
    [
        .. Cells.Select(static cell => $"{cell.Name} {Convert.ToHexString(Encode(cell.Stored))}"),
        $"change {Convert.ToHexString(MetadataCodec.Encode(new ChangeItemTable(ItemSchema.Keyspace, "orders", Attempt, ItemTransitionTests.Orders)))}",
        $"metadata {Convert.ToHexString(MetadataCodec.Encode(ItemTransitionTests.WithOrders))}",
        $"priced {Convert.ToHexString(MetadataCodec.Encode(Priced))}",
    ]);

    [Fact]
    public void A_cell_is_read_as_it_was_written()
    {
        foreach (var (_, stored) in Cells)
        {
            var read = ItemCodec.Read(Encode(stored), Key);

            Assert.Equal((stored.Item, stored.Intent), (read.Item, read.Intent));
            Assert.Equal(stored.Entries, read.Entries);
        }
    }

    [Fact]
    public void Metadata_with_items_is_read_as_it_was_written()
    {
        var bytes = MetadataCodec.Encode(ItemTransitionTests.WithOrders);

        Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeMetadata(bytes)));
    }

    [Fact]
    public void Class_and_throughput_are_read_as_they_were_written()
    {
        var read = Assert.IsType<ChangeItemTable>(MetadataCodec.DecodeChange(MetadataCodec.Encode(Priced))).Next;

        Assert.Equal((true, Priced.Next.Class, Priced.Next.Throughput), (read.IsProtected, read.Class, read.Throughput));
    }

    [Fact]
    public void A_damaged_cell_is_read_or_called_malformed()
    {
        var (random, refused) = (new Random(7), 0);
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = Encode(Cells[i % Cells.Length].Stored);
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var error = Record.Exception(() => ItemCodec.Read(bytes, Key));

            Assert.True(error is null or MalformedDataException, $"{Convert.ToHexString(bytes)}: {error}");
            refused += error is null ? 0 : 1;
        }

        Assert.InRange(refused, 1_000, 19_000);
    }

    private static byte[] Encode(StoredItem stored)
    {
        var bytes = new ArrayBufferWriter<byte>();
        ItemCodec.Write(bytes, stored, Key);
        return bytes.WrittenSpan.ToArray();
    }
}
