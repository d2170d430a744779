using System.Collections.ObjectModel;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;

namespace Coterie.Backups.Writing;

/// <summary>Creates the backups that this node coordinates, for commands, the schedule and DynamoDB's API.</summary>
internal sealed class BackupService(BackupContext node)
{
    public BackupTurn Turn { get; } = new(node);

    /// <exception cref="BackupException">The cluster's format level is too low.</exception>
    public BackupRun NewRun(BackupRequest request, BackupKind kind, IReadOnlyDictionary<string, string>? labels = null)
    {
        var step = new BackupStep(request.To, request.Name, request.Keep);
        if (node.Metadata.FormatLevel >= BackupManifest.Since)
        {
            step = step with { Kind = kind, KeepDaily = kind == BackupKind.Scheduled ? node.Options.KeepDaily : 0 };
        }
        else if (kind != BackupKind.Manual || BucketAddress.IsBucket(request.To))
        {
            throw new BackupException($"below format level {BackupManifest.Since}, only coterie backup --to DIR works: "
                + "coterie format shows what keeps the cluster below it");
        }

        step = step with { Datacenter = node.DatacenterAt(request.To) };
        if (step.Datacenter is not null && node.Metadata.FormatLevel < BackupManifest.ChecksumsSince)
        {
            throw new BackupException($"Backup:Scope=datacenter needs format level {BackupManifest.ChecksumsSince}: "
                + "coterie format shows what keeps the cluster below it");
        }

        return new BackupRun(step, node, Turn, node.Time)
        {
            Labels = labels ?? ReadOnlyDictionary<string, string>.Empty,

            // With a schedule, one slow node must not hold up the backups that wait for this one.
            WaitsForAll = step.Kind is null || (kind == BackupKind.Manual && !node.Options.IsScheduled),
        };
    }
}
