using Coterie.Backups.Catalog;

namespace Coterie.Backups.Writing;

/// <summary>Stores the table files of a new part. They never change, so a node's backups share them.</summary>
internal interface ITableFiles
{
    /// <returns>The checksum of the file with this id, or null if no earlier backup has computed it.</returns>
    string? ChecksumOf(string id);

    /// <summary>Makes a file available to the part without copying it, if that is possible.</summary>
    /// <param name="source">The path of the file in the checkpoint.</param>
    Task<bool> TryReuseAsync(PartFile file, string source, CancellationToken cancellationToken);

    Task AddAsync(PartFile file, Stream content, Action<long> sent, CancellationToken cancellationToken);
}
