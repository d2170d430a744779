using System.Globalization;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Copies a closed store to another directory. Table files are immutable, so they are hard-linked where possible, to the source or to an
/// earlier copy; only new ones cost time and space. Other files are small and change in place, so they are copied.
/// </summary>
/// <param name="earlier">An earlier copy beside the new one; null if there is none.</param>
/// <param name="freeBytesMin">The space to leave free, because a store on the same disk may need it.</param>
public sealed class StoreCopy(string? earlier, long freeBytesMin)
{
    private const string TableFiles = ".sst";

    /// <summary>How many final bytes of a table file identify it. They name its store, session and file number.</summary>
    private const int EndBytes = 16 * 1024;

    private bool _isElsewhere;

    public long BytesLinked { get; private set; }

    public long BytesCopied { get; private set; }

    /// <summary>Copies the store, blocking until the files are durable. The destination's own directory entry is not synced.</summary>
    /// <param name="source">A closed store.</param>
    /// <param name="destination">Must not exist; its parent must.</param>
    /// <param name="cancellationToken">Checked between files.</param>
    /// <exception cref="StorageFullException">There is not enough space for the copy.</exception>
    /// <exception cref="IOException">The copy cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write the copy is denied.</exception>
    public void Make(string source, string destination, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(destination);
        foreach (var file in new DirectoryInfo(source).EnumerateFiles())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var copy = Path.Combine(destination, file.Name);
            if (file.Extension == TableFiles && TryLink(file, copy))
            {
                BytesLinked += file.Length;
            }
            else
            {
                Copy(file, copy);
                BytesCopied += file.Length;
            }
        }

        DurableFile.Sync(destination);
    }

    private bool TryLink(FileInfo file, string copy)
    {
        if (!_isElsewhere && HardLink.TryMake(file.FullName, copy))
        {
            return true;
        }

        _isElsewhere = true;
        return earlier is not null && new FileInfo(Path.Combine(earlier, file.Name)) is { Exists: true } known && known.Length == file.Length
            && End(known).SequenceEqual(End(file)) && HardLink.TryMake(known.FullName, copy);
    }

    private static ReadOnlySpan<byte> End(FileInfo file)
    {
        using var handle = File.OpenHandle(file.FullName);
        var end = new byte[Math.Min(EndBytes, file.Length)];
        var read = RandomAccess.Read(handle, end, file.Length - end.Length);
        return end.AsSpan(0, read);
    }

    private void Copy(FileInfo file, string copy)
    {
        var free = new DriveInfo(Path.GetDirectoryName(copy)!).AvailableFreeSpace;
        if (free - file.Length < freeBytesMin)
        {
            throw new StorageFullException(string.Create(
                CultureInfo.InvariantCulture, $"{free / 1024} KiB are free on the file system of {copy}, which takes {file.Length / 1024}, and {freeBytesMin / 1024} must stay free"));
        }

        File.Copy(file.FullName, copy);
        DurableFile.Sync(copy);
    }
}
