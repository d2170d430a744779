using Coterie.Model.Formats;
using Coterie.Storage;
using Xunit;

namespace Coterie.Contracts;

/// <summary>Extends the durability contract with how every engine must handle the format level of its store.</summary>
public abstract class FormatContract : DurableEngineContract
{
    private static readonly FormatLevel One = new(1);

    /// <summary>A format level from a future version.</summary>
    private static readonly FormatLevel Next = new((ushort)(FormatLevel.Newest.Number + 1));

    [Fact]
    public async Task A_new_store_has_the_level_zero_and_keeps_it()
    {
        Assert.Equal(FormatLevel.Zero, Engine.Format);
        await Engine.RaiseFormatAsync(FormatLevel.Zero);
        await ReopenAsync();
        Assert.Equal(FormatLevel.Zero, Engine.Format);
    }

    [Fact]
    public async Task A_raised_level_survives_a_process_kill_and_a_power_loss()
    {
        await CommitAsync(batch => Put(batch, "a"));
        await Engine.RaiseFormatAsync(FormatLevel.Newest);
        Assert.Equal(FormatLevel.Newest, Engine.Format);
        await CommitAsync(batch => Put(batch, "b"));
        Home.NoteSynced();
        await OpenAsync(Home.AfterKill());
        Assert.Equal(FormatLevel.Newest, Engine.Format);
        for (var seed = 0; seed < 5; seed++)
        {
            Home.NoteSynced();
            await OpenAsync(Home.AfterPowerLoss(new Random(seed)));
            Assert.Equal(FormatLevel.Newest, Engine.Format);
            Assert.Equal(["a=a", "b=b"], Scan(StorageArea.Data, "", "z"));
        }
    }

    [Fact]
    public async Task A_level_is_never_lowered()
    {
        await Engine.RaiseFormatAsync(FormatLevel.Newest);
        await Engine.RaiseFormatAsync(FormatLevel.Newest);
        await Engine.RaiseFormatAsync(FormatLevel.Zero);
        Assert.Equal(FormatLevel.Newest, Engine.Format);
        await ReopenAsync();
        await Engine.RaiseFormatAsync(FormatLevel.Zero);
        Assert.Equal(FormatLevel.Newest, Engine.Format);
    }

    [Fact]
    public async Task An_older_version_that_does_not_support_the_level_is_refused_and_changes_nothing()
    {
        await CommitAsync(batch => Put(batch, "a"));
        await Engine.RaiseFormatAsync(One);
        await Engine.DisposeAsync();
        for (var i = 0; i < 2; i++)
        {
            var refusal = Assert.Throws<StorageTooNewException>(() => Home.Open(ByteSetJoin.Merge, FormatLevel.Zero));
            Assert.Contains("has the format level 1, and this program reads none above 0. Start Coterie 0.2.0 or a later version", refusal.Message, StringComparison.Ordinal);
        }

        await ReopenAsync();
        Assert.Equal(One, Engine.Format);
        Assert.Equal(["a=a"], Scan(StorageArea.Data, "", "z"));
    }

    [Fact]
    public async Task A_newer_version_opens_a_store_unchanged_and_can_skip_levels_when_raising_it()
    {
        await CommitAsync(batch => Put(batch, "a"));
        await Engine.DisposeAsync();
        await using (var newer = Home.Open(ByteSetJoin.Merge, Next))
        {
            Assert.Equal(FormatLevel.Zero, newer.Format);
            await newer.RaiseFormatAsync(Next);
            Assert.Equal(Next, newer.Format);
        }

        var refusal = Assert.Throws<StorageTooNewException>(() => Home.Open(ByteSetJoin.Merge));
        Assert.Contains($"has the format level {Next}, and this program reads none above {FormatLevel.Newest}", refusal.Message, StringComparison.Ordinal);
        await using var again = Home.Open(ByteSetJoin.Merge, Next);
        Assert.Equal(Next, again.Format);
    }

    [Fact]
    public async Task A_level_is_raised_concurrently_with_writes_and_reads()
    {
        const int Writes = 300;
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var writing = WriteAsync(written, Writes);
        await written.Task;

        // The second call finds the level raised, or waits until it is.
        await Task.WhenAll(Engine.RaiseFormatAsync(FormatLevel.Newest).AsTask(), Engine.RaiseFormatAsync(FormatLevel.Newest).AsTask());
        Assert.Equal(FormatLevel.Newest, Engine.Format);
        await writing;
        Assert.Equal(Writes, Scan(StorageArea.Data, "", "z").Count);
        await ReopenAsync();
        Assert.Equal(FormatLevel.Newest, Engine.Format);
        Assert.Equal(Writes, Scan(StorageArea.Data, "", "z").Count);
    }

    private async Task WriteAsync(TaskCompletionSource written, int writes)
    {
        for (var i = 0; i < writes; i++)
        {
            await CommitAsync(batch => Put(batch, $"{i:D4}"));
            Assert.Equal($"{i:D4}", Get(StorageArea.Data, $"{i:D4}"));
            if (i == writes / 10)
            {
                written.SetResult();
            }
        }
    }
}
