using System.Collections.ObjectModel;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Host.Backups;

namespace Coterie.Backups.Writing;

/// <summary>Creates the backups that this node coordinates, for commands, the schedule and DynamoDB's API.</summary>
internal sealed class BackupService(BackupContext node)
{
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
}
