namespace Coterie.Backups.Stores;

/// <summary>Reads and writes objects that fit in memory, such as manifests.</summary>
internal static class SmallObjects
{
    private const int BytesMax = 256 * 1024 * 1024;
    private const int PieceBytes = 16 * 1024;

    /// <returns>Null if there is no such object.</returns>
    public static async Task<byte[]?> ReadAsync(this IObjectStore store, string key, CancellationToken cancellationToken)
    {
        await using var source = await store.OpenAsync(key, cancellationToken);
        if (source is null)
        {
            return null;
        }

        using var content = new MemoryStream();
        var piece = new byte[PieceBytes];
        while (await source.ReadAsync(piece, cancellationToken) is > 0 and var length)
        {
            if (content.Length + length > BytesMax)
            {
                throw new IOException($"{store.Address}/{key} is larger than {BytesMax} bytes");
            }

            content.Write(piece, 0, length);
        }

        return content.ToArray();
    }

    public static async Task WriteAsync(this IObjectStore store, string key, byte[] content, CancellationToken cancellationToken)
    {
        using var source = new MemoryStream(content, writable: false);
        await store.PutAsync(key, source, sent: null, cancellationToken);
    }
}
