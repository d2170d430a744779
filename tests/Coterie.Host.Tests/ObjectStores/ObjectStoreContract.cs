using Coterie.Backups.Stores;
using Coterie.S3;

namespace Coterie.Host.Tests.ObjectStores;

/// <summary>The tests that every object store must pass.</summary>
public abstract class ObjectStoreContract
{
    private protected abstract IObjectStore Store { get; }

    /// <summary>A store whose directory or bucket does not exist.</summary>
    private protected abstract IObjectStore Missing { get; }

    [Theory]
    [InlineData("empty", 0)]
    [InlineData("a/b c+d%20é=&.sst", 100_000)]
    [InlineData(".files/large", S3Upload.PartBytes + 1)]
    public async Task An_object_is_replaced_read_and_listed(string key, int length)
    {
        var (content, sent) = (Bytes(length), 0L);
        using var source = new MemoryStream(content);
        await Store.WriteAsync(key, [1], default);

        await Store.PutAsync(key, source, bytes => sent += bytes, default);

        Assert.True(source.CanRead);
        Assert.Equal(length, sent);
        AssertSame(content, await Store.ReadAsync(key, default));
        var listed = Assert.Single(await Store.ListAsync("", default));
        Assert.Equal((key, length), (listed.Key, listed.Length));
        Assert.InRange(listed.Modified, DateTimeOffset.UtcNow.AddMinutes(-20), DateTimeOffset.UtcNow.AddMinutes(20));
    }

    [Fact]
    public async Task One_of_several_creators_wins()
    {
        var created = await Task.WhenAll(Enumerable.Range(0, 4).Select(n => Store.TryCreateAsync("key", [(byte)n], default)));

        Assert.Single(created, static won => won);
        AssertSame([(byte)Array.IndexOf(created, true)], await Store.ReadAsync("key", default));
    }

    [Fact]
    public async Task A_folder_lists_only_what_is_below_it_and_not_deleted()
    {
        foreach (var key in new[] { "a/1", "a/2", "a/b/3", "ab/4", "5" })
        {
            await Store.WriteAsync(key, [1], default);
        }

        await Store.DeleteAsync(["a/2", "never/written"], default);

        Assert.Equal(["a/1", "a/b/3"], (await Store.ListAsync("a", default)).Select(static item => item.Key).Order());
        Assert.Equal(["a", "ab"], (await Store.ListFoldersAsync("", default)).Order());
        Assert.Equal(["b"], await Store.ListFoldersAsync("a", default));
        Assert.Empty(await Store.ListAsync("none", default));
    }

    [Fact]
    public async Task A_missing_store_is_an_error_and_a_missing_object_is_not()
    {
        Assert.Null(await Store.OpenAsync("key", default));
        Assert.Contains(Missing.Address, (await Assert.ThrowsAnyAsync<IOException>(() => Missing.OpenAsync("key", default))).Message);
        await Assert.ThrowsAnyAsync<IOException>(() => Missing.ListAsync("", default));
        await Assert.ThrowsAnyAsync<IOException>(() => Missing.DeleteAsync(["key"], default));
    }

    [Theory]
    [InlineData("../key")]
    [InlineData("a/../../key")]
    public async Task A_key_cannot_leave_the_store(string key) =>
        Assert.Contains("is not a path within", (await Assert.ThrowsAsync<IOException>(() => Store.OpenAsync(key, default))).Message);

    private protected static byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    private protected static void AssertSame(byte[] expected, byte[]? actual) =>
        Assert.True(actual is not null && expected.AsSpan().SequenceEqual(actual), "the content differs");
}
