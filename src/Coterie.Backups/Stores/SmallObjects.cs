namespace Coterie.Backups.Stores;

/// <summary>Reads and writes objects that fit in memory, such as manifests.</summary>
internal static class SmallObjects
{
    private const int UsualBytesMax = 128 * 1024 * 1024;
    private const int PieceBytes = 16 * 1024;

    /// <returns>Null if there is no such object.</returns>
    public static Task<byte[]?> ReadAsync(this IObjectStore store, string key, CancellationToken cancellationToken) =>
        store.ReadAsync(key, UsualBytesMax, cancellationToken);

    /// <returns>Null if there is no such object.</returns>
    /// <exception cref="DamagedBackupException">The object is larger than allowed. It was not read.</exception>
    public static async Task<byte[]?> ReadAsync(this IObjectStore store, string key, int bytesMax, CancellationToken cancellationToken)
    {
        await using var source = await store.OpenAsync(key, cancellationToken);
        if (source is null)
        {
            return null;
        }

        CheckLength(source.Length);
        using var content = new MemoryStream((int)source.Length);
        var piece = new byte[PieceBytes];
        while (await source.ReadAsync(piece, cancellationToken) is > 0 and var length)
        {
            CheckLength(content.Length + length);
            content.Write(piece, 0, length);
        }

        return content.ToArray();

        void CheckLength(long length)
        {
            if (length > bytesMax)
            {
                throw new DamagedBackupException($"{store.Address}/{key} is larger than {bytesMax} bytes");
            }
        }
    }

    public static async Task WriteAsync(this IObjectStore store, string key, byte[] content, CancellationToken cancellationToken)
    {
        using var source = new MemoryStream(content, writable: false);
        await store.PutAsync(key, source, sent: null, cancellationToken);
    }
}
