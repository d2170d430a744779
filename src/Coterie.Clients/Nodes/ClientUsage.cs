using Coterie.Model;

namespace Coterie.Clients.Nodes;

/// <summary>What the health check needs to know about an application's requests. Thread-safe.</summary>
internal sealed class ClientUsage
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _keyspaces = [];

    /// <summary>The last write at the client's level that the replicas could not store, as when their disks are full.</summary>
    public FailedWrite? LastFailedWrite { get; set; }

    /// <summary>Returns the keyspaces that statements have named.</summary>
    public string[] Keyspaces()
    {
        lock (_lock)
        {
            return [.. _keyspaces];
        }
    }

    public void AddKeyspaces(IEnumerable<string> names)
    {
        lock (_lock)
        {
            _keyspaces.UnionWith(names.Where(name => name.Length <= Limits.SchemaNameLengthMax && _keyspaces.Count < Limits.KeyspacesMax));
        }
    }

    /// <param name="At">The timestamp on the client's monotonic clock.</param>
    internal sealed record FailedWrite(long At, string Message);
}
