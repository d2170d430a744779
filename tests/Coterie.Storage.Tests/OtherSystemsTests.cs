using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

public sealed class OtherSystemsTests
{
    [Theory]
    [InlineData("linux-musl-x64", "rocksdb-musl")]
    [InlineData("alpine.3.22-arm64", "rocksdb-musl")]
    [InlineData("ubuntu.24.04-x64", "rocksdb")]
    [InlineData("osx-arm64", "rocksdb")]
    [InlineData("win-x64", "rocksdb")]
    public void Each_system_gets_its_build_of_RocksDB(string runtime, string library) =>
        Assert.Equal(library, RocksLibrary.NameFor(runtime));

    [Fact]
    public void Windows_on_Arm_is_refused_with_an_alternative()
    {
        var refusal = Assert.Throws<StorageFailedException>(static () => RocksLibrary.NameFor("win-arm64"));
        Assert.Contains("no library for Windows on Arm. Use the x64 build", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("While appending to file", typeof(StorageFullException))]
    [InlineData("While fdatasync", typeof(StorageFailedException))]
    [InlineData("while fcntl(F_FULLFSYNC)", typeof(StorageFailedException))]
    [InlineData("FlushFileBuffers failed at Sync() for", typeof(StorageFailedException))]
    [InlineData("Failed to FlushFileBuffers", typeof(StorageFailedException))]
    public void A_full_disk_is_fatal_only_in_a_sync(string operation, Type expected) =>
        Assert.IsType(expected, RocksErrors.OfCommit($"IO error: No space left on device: {operation}: 000004.log"));
}
