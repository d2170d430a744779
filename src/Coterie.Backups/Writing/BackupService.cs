using System.Collections.ObjectModel;
using System.Text.Json;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Host.Backups;

namespace Coterie.Backups.Writing;

/// <summary>Creates and deletes the backups that this node coordinates, for commands, the schedule and DynamoDB's API.</summary>
internal sealed class BackupService(BackupContext node)
{
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(5);

    public BackupTurn Turn { get; } = new(node);

    public BackupRun NewRun(BackupRequest request, BackupKind kind, IReadOnlyDictionary<string, string>? labels = null)
    {
        var keepDaily = kind == BackupKind.Scheduled ? node.Options.KeepDaily : 0;
        var step = new BackupStep(request.To, request.Name, request.Keep, kind, keepDaily) { Datacenter = node.DatacenterAt(request.To) };
        return new BackupRun(step, node, Turn, node.Time)
        {
            Labels = labels ?? ReadOnlyDictionary<string, string>.Empty,

            // With a schedule, one slow node must not hold up the backups that wait for this one.
            WaitsForAll = kind == BackupKind.Manual && !node.Options.IsScheduled,
        };
    }

    /// <summary>Deletes a backup, and has the members list the store again, so that none reports it as the last one.</summary>
    /// <returns>False if the backup is being read.</returns>
    public async Task<bool> TryDeleteAsync(BackupCatalog catalog, string name, CancellationToken cancellationToken)
    {
        if (!await node.Pins.TryDeleteAsync(catalog, name, cancellationToken))
        {
            return false;
        }

        // The first step of a backup lists the store. A member that misses it lists the store at its next backup or start.
        var step = new BackupStep(catalog.Store.Address, name, Kind: BackupKind.Manual);
        var body = JsonSerializer.SerializeToUtf8Bytes(step, PartJson.Default.BackupStep);
        var members = node.Options.IsAt(step.To) ? node.MembersOfAddress : node.Metadata.Nodes.Keys;
        await Task.WhenAll(members.Where(node.IsAlive)
            .Select(member => node.AskAsync(member, PartJobs.CheckPath, body, ListTimeout, cancellationToken).AsTask()));
        return true;
    }
}
