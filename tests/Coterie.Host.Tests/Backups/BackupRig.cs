using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Backups.Verification;
using Coterie.Backups.Writing;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Host.Start;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Backups;

/// <summary>Runs one node's backup steps on made-up table files. A file's number determines its content.</summary>
internal sealed class BackupRig : IDisposable
{
    public const int FileBytes = 40_000;

    private static readonly ClusterMetadata Metadata = Members.Of(Members.Node(1)) with { FormatLevel = FormatLevel.Newest };

    private readonly DirectoryInfo _checkpoint = Directory.CreateTempSubdirectory("coterie-checkpoint-");
    private readonly BackupPurge _purge;

    public BackupRig(IObjectStore? store = null)
    {
        Bucket = new MemoryBucket(Time);
        Catalog = new BackupCatalog(store ?? Bucket);
        _purge = new BackupPurge(Catalog, Pins);
    }

    public static string ClusterId => Metadata.ClusterId.ToString();

    public FakeTimeProvider Time { get; } = new();

    public MemoryBucket Bucket { get; }

    public BackupCatalog Catalog { get; }

    public BackupPins Pins => new(new SystemIdSource(), Time);

    private RocksBackupDisk Disk => new(_checkpoint.FullName, engine: null, NullLogger.Instance);

    /// <summary>The cluster's only member.</summary>
    public int Node { get; set; } = 1;

    public string NodeId => Members.Id(Node).ToString();

    public List<string> Pooled =>
        [.. Bucket.Objects.Keys.Where(static key => key.StartsWith(BackupLayout.Pools, StringComparison.Ordinal))];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static BackupManifest Manifest(string name, DateTimeOffset began, bool complete = true, string node = "") => new(
        name, ClusterId, BackupKind.Scheduled, began.ToUnixTimeMilliseconds(), began, began.AddSeconds(10), complete, [node], 0,
        new Dictionary<string, string>());

    /// <param name="files">The numbers of the table files. Those from 100 on have no rows.</param>
    public async Task<PartUpload> UploadAsync(string name, params int[] files)
    {
        Time.Advance(TimeSpan.FromMinutes(1));
        Array.ForEach(_checkpoint.GetFiles(), static file => file.Delete());
        await File.WriteAllTextAsync(Path.Combine(_checkpoint.FullName, "CURRENT"), name, Cancel);
        foreach (var number in files)
        {
            var content = new byte[FileBytes];
            new Random(number).NextBytes(content);
            await File.WriteAllBytesAsync(Path.Combine(_checkpoint.FullName, $"{number}.sst"), content, Cancel);
        }

        var upload = new PartUpload(Catalog, Disk, name, NodeId);
        var rows =
            files.Where(static number => number < 100).Select(static number => new RowFileBounds($"{number}.sst", 0, default, default));
        var description = PartDescription.Of(name, Members.Id(Node), Metadata, Metadata, Time.GetUtcNow(), []);
        await upload.RunAsync(RocksBackupDisk.FilesOf(_checkpoint.FullName, rows), description, Metadata, Cancel);
        return upload;
    }

    public async Task<PartProgress> BackUpAsync(string name, int keep, params int[] files)
    {
        var upload = await UploadAsync(name, files);
        await Catalog.CommitAsync(Manifest(name, Time.GetUtcNow(), node: NodeId) with { Kind = BackupKind.Manual }, Cancel);
        await PurgeAsync(name, keep, upload.Files);
        return upload.Progress;
    }

    public Task PurgeAsync(string latest, int keep, IReadOnlyList<PartFile>? files) =>
        _purge.RunAsync(latest, new Retention(ClusterId, BackupKind.Manual, keep, 0), NodeId, files, [NodeId], Cancel);

    public async Task<IEnumerable<string>> NamesAsync() => (await Catalog.ListAsync(Cancel)).Select(static backup => backup.Folder);

    public async Task<IReadOnlyList<string>> VerifyAsync(string? name = null)
    {
        var run = new VerifyRun(new BackupStorage(Open, Disk), Pins, Catalog.Store.Address, name);
        await run.RunAsync(Cancel);
        return run.Progress.Problems;

        IObjectStore Open(string address) => address == Bucket.Address ? Bucket : new DirectoryStore(address);
    }

    public void Dispose() => _checkpoint.Delete(recursive: true);
}
