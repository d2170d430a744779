using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Coterie.Cli.Tests.Erasure;

/// <summary>Searches files for secrets, also inside compressed blocks. It opens no store, since that would hide deleted values.</summary>
/// <remarks>
/// LZ4 leaves the first occurrence of a random text in a block as it is. A chance match or the end of a log's block may split it, so any
/// quarter of a secret counts. Zstandard recodes all bytes, so its frames are unpacked, by the copy of it in RocksDB's library.
/// </remarks>
internal static class FileSearch
{
    private const int PieceLength = 12;
    private const int BlockBytesMax = 1 << 20;

    private static readonly nint Library = NativeLibrary.Load("rocksdb", typeof(FileSearch).Assembly, searchPath: null);
    private static readonly FrameLength LengthOfFrame = Export<FrameLength>("ZSTD_findFrameCompressedSize");
    private static readonly Decompress Unpack = Export<Decompress>("ZSTD_decompress");

    // Both return a negative number for an error.
    private delegate nint FrameLength(ref byte source, nint length);

    private delegate nint Decompress(ref byte destination, nint capacity, ref byte source, nint length);

    private static ReadOnlySpan<byte> FrameStart => [0x28, 0xB5, 0x2F, 0xFD];

    public static string NewSecret() => RandomNumberGenerator.GetString("abcdefghijklmnopqrstuvwxyz0123456789", 4 * PieceLength);

    /// <summary>Returns the name of each secret that was found, with the file's path from the directory.</summary>
    public static List<(string Name, string File)> Find(string directory, IReadOnlyDictionary<string, string> secrets)
    {
        while (true)
        {
            try
            {
                // Lock files are empty, and cannot be opened.
                return
                [
                    .. from file in new DirectoryInfo(directory).GetFiles("*", SearchOption.AllDirectories)
                       where file.Length > 0 && file.Name != "coterie.reserve"
                       let content = ContentOf(file.FullName)
                       from secret in secrets
                       where Encoding.ASCII.GetBytes(secret.Value).Chunk(PieceLength).Any(piece => content.AsSpan().IndexOf(piece) >= 0)
                       select (secret.Key, Path.GetRelativePath(directory, file.FullName)),
                ];
            }
            catch (FileNotFoundException)
            {
                // A running node has moved the file's data into another one.
            }
        }
    }

    /// <summary>The file's bytes, followed by the content of its Zstandard frames.</summary>
    private static byte[] ContentOf(string path)
    {
        using var content = new MemoryStream();
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.CopyTo(content);
        var block = new byte[BlockBytesMax];
        for (var rest = content.ToArray().AsSpan(); rest.IndexOf(FrameStart) is >= 0 and var at; rest = rest[(at + 1)..])
        {
            if (LengthOfFrame(ref rest[at], rest.Length - at) is > 0 and var packed
                && Unpack(ref block[0], block.Length, ref rest[at], packed) is > 0 and var length)
            {
                content.Write(block, 0, (int)length);
            }
        }

        return content.ToArray();
    }

    private static T Export<T>(string name) => Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(Library, name));
}
