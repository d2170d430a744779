using Coterie.Contracts;
using Coterie.Model.Formats;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>The mark that records a RocksDB store's format level.</summary>
public sealed class RocksFormatTests : IAsyncDisposable
{
    private readonly TemporaryStore _store = new();

    [Fact]
    public async Task The_mark_says_the_level_and_the_first_version_that_reads_it()
    {
        await RaiseAsync(new FormatLevel(1));
        Assert.Equal("format-1 0.2.0", Assert.Single(FormatMark.Of(_store.Path)).Name);
    }

    [Fact]
    public async Task A_crash_between_any_two_steps_of_raising_leaves_the_old_level_or_the_new_one()
    {
        var newest = FormatLevel.Newest;
        var next = new FormatLevel((ushort)(newest.Number + 1));
        var options = _store.Options with { NewestFormat = next };
        await RaiseAsync(newest);
        var marks = new List<string>();
        await using var engine = TemporaryStore.Open(options, ByteSetJoin.Merge);
        await using var before = _store.Copy();
        await engine.RaiseFormatAsync(next);

        // Raising the level only appends manifest records, so each record boundary is a possible crash point.
        var manifest = Path.GetFileName(Directory.GetFiles(_store.Path, "MANIFEST-*").Single());
        var content = await File.ReadAllBytesAsync(Path.Combine(_store.Path, manifest), TestContext.Current.CancellationToken);
        var end = (int)new FileInfo(Path.Combine(before.Path, manifest)).Length;
        while (true)
        {
            await using var killed = _store.Copy();
            await File.WriteAllBytesAsync(Path.Combine(killed.Path, manifest), content[..end], TestContext.Current.CancellationToken);
            marks.Add(string.Join(", ", FormatMark.Of(killed.Path).Select(static mark => mark.Name)));
            await using (var opened = TemporaryStore.Open(killed.Options with { NewestFormat = next }, ByteSetJoin.Merge))
            {
                Assert.Equal(marks.Count == 1 ? newest : next, opened.Format);
            }

            Assert.Single(FormatMark.Of(killed.Path));
            if (end == content.Length)
            {
                break;
            }

            end += LogFormat.RecordLength(content.AsSpan(end));
        }

        var mark = $"format-{newest} {newest.FirstVersion}";
        Assert.Equal([mark, $"format-{next}, {mark}", $"format-{next}"], marks);
    }

    [Fact]
    public async Task A_refused_store_is_left_as_it_is_to_the_last_byte()
    {
        await RaiseAsync(FormatLevel.Newest);

        // A scrub's leftovers and a torn log, which a successful open would remove and truncate.
        Directory.CreateDirectory(_store.Path + ".scrub");
        await File.AppendAllTextAsync(Path.Combine(_store.Path, "999999.log"), "no record", TestContext.Current.CancellationToken);
        var before = Content();
        Assert.Throws<StorageTooNewException>(() => TemporaryStore.Open(_store.Options with { NewestFormat = FormatLevel.Zero, MayHaveLostTail = true }, ByteSetJoin.Merge));
        Assert.Equal(before, Content());
    }

    [Fact]
    public async Task A_marked_store_is_scrubbed()
    {
        await using var engine = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);
        await engine.RaiseFormatAsync(FormatLevel.Newest);
        var batch = new StorageBatch();
        batch.Put(StorageArea.Data, "k"u8, "v"u8);
        await engine.CommitAsync(batch);
        Assert.Equal(2, engine.Scrub(long.MaxValue, TestContext.Current.CancellationToken));
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    private async Task RaiseAsync(FormatLevel level)
    {
        await using var engine = TemporaryStore.Open(_store.Options, ByteSetJoin.Merge);
        await engine.RaiseFormatAsync(level);
    }

    private List<string> Content() =>
    [
        .. Directory.EnumerateFileSystemEntries(Path.GetDirectoryName(_store.Path)!, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(static path => Directory.Exists(path) ? path : $"{path} {Convert.ToHexString(File.ReadAllBytes(path))}"),
    ];
}
