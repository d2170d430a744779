using Coterie.Backups.Stores;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Backups;

/// <summary>The objects of a bucket, and its faults. It outlives simulations, so one cluster can restore another's backups.</summary>
public sealed class SimulatedBucket
{
    public const string Address = "s3://bucket";

    private static readonly TimeSpan LatencyMax = TimeSpan.FromMilliseconds(30);

    /// <summary>The content of each key, and the bucket's time at its last write.</summary>
    public SortedDictionary<string, (byte[] Content, DateTimeOffset Modified)> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The chance that a request fails. Half of the failed writes and deletes still take effect, some of them much later.
    /// </summary>
    public double FailChance { get; set; }

    /// <summary>The chance that a request hangs for up to <see cref="HangMax"/>.</summary>
    public double HangChance { get; set; }

    public TimeSpan HangMax { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Called with the key of each object that is written.</summary>
    public Action<string>? Written { get; set; }

    /// <summary>Called with the key of each object that is deleted.</summary>
    public Action<string>? Deleted { get; set; }

    /// <summary>Returns one process's access to the bucket, or to a prefix in it.</summary>
    internal IObjectStore Open(string address, SimulatedProcess process, SeededRandom random) =>
        new Access(this, address, address.Length > Address.Length ? $"{address[(Address.Length + 1)..]}/" : "", process, random);

    private sealed class Access(SimulatedBucket bucket, string address, string prefix, SimulatedProcess process, SeededRandom random)
        : IObjectStore
    {
        public string Address => address;

        public async Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken)
        {
            var bytes = new byte[content.Length];
            await content.ReadExactlyAsync(bytes, cancellationToken);
            await RequestAsync(() => Store(key, bytes, overwrite: true), cancellationToken);
            sent?.Invoke(bytes.Length);
        }

        public Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken) =>
            RequestAsync(() => Store(key, content, overwrite: false), cancellationToken);

        public Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken) => RequestAsync<Stream?>(
            () => bucket.Objects.TryGetValue(prefix + key, out var found) ? new MemoryStream(found.Content) : null, cancellationToken);

        public Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken) =>
            RequestAsync<IReadOnlyList<StoredObject>>(() => [.. Below(folder)], cancellationToken);

        public async Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken)
        {
            var paths = (await ListAsync(folder, cancellationToken)).Select(one => one.Key[folder.Length..].TrimStart('/').Split('/'));
            return [.. paths.Where(static path => path.Length > 1).Select(static path => path[0]).Distinct()];
        }

        public async Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
        {
            foreach (var key in keys)
            {
                await RequestAsync(() => bucket.Objects.Remove(prefix + key), cancellationToken);
                bucket.Deleted?.Invoke(prefix + key);
            }
        }

        public Task AbortUploadsAsync(string folder, CancellationToken cancellationToken) =>
            RequestAsync(static () => true, cancellationToken);

        private IEnumerable<StoredObject> Below(string folder) =>
            from one in bucket.Objects
            where one.Key.StartsWith(folder.Length == 0 ? prefix : $"{prefix}{folder}/", StringComparison.Ordinal)
            select new StoredObject(one.Key[prefix.Length..], one.Value.Content.Length, one.Value.Modified);

        private bool Store(string key, byte[] content, bool overwrite)
        {
            if (!overwrite && bucket.Objects.ContainsKey(prefix + key))
            {
                return false;
            }

            bucket.Objects[prefix + key] = (content, DateTimeOffset.UnixEpoch + process.Simulation.Now);
            bucket.Written?.Invoke(prefix + key);
            return true;
        }

        private async Task<T> RequestAsync<T>(Func<T> effect, CancellationToken cancellationToken)
        {
            var latency = random.Between(TimeSpan.FromMilliseconds(1), random.Chance(bucket.HangChance) ? bucket.HangMax : LatencyMax);
            await Task.Delay(latency, process.Time, cancellationToken);
            if (!random.Chance(bucket.FailChance))
            {
                return effect();
            }

            if (random.Chance(0.5))
            {
                var delay = random.Chance(0.5) ? TimeSpan.Zero : random.Between(TimeSpan.Zero, bucket.HangMax);
                process.Simulation.Network.After(delay, () => effect());
            }

            throw new IOException($"{address}: the server answered 503");
        }
    }
}
