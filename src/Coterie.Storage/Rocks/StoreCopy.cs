using System.Globalization;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Puts the files of a closed store into another directory. Table files never change: they are hard-linked where that is possible, also to those of an earlier copy, so that
/// only what is new takes time and space. The others are small, and copied, since a store changes them in place.
/// </summary>
/// <param name="earlier">An earlier copy beside the new one; null: there is none.</param>
/// <param name="freeBytesMin">So much stays free: a store on the same disk has a use for it.</param>
public sealed class StoreCopy(string? earlier, long freeBytesMin)
{
    private const string TableFiles = ".sst";

    /// <summary>The end of a table file says in which session of which store it was written, and under which number: no other file of the same length ends alike.</summary>
    private const int EndBytes = 16 * 1024;

    private bool _isElsewhere;

    public long BytesLinked { get; private set; }

    public long BytesCopied { get; private set; }

    /// <summary>Blocks. When it returns the files are durable; that the directory is there is not.</summary>
    /// <param name="source">A closed store.</param>
    /// <param name="destination">Must not exist; its parent must.</param>
    /// <param name="cancellationToken">Looked at between two files.</param>
    /// <exception cref="StorageFullException">There is no space for it.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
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
