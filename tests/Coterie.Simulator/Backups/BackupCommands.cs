using Coterie.Backups.Catalog;
using Coterie.Backups.Verification;
using Coterie.Host.Backups;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Backups;

/// <summary>An operator's commands at a simulated node. Each runs the simulation until it has ended.</summary>
internal static class BackupCommands
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    /// <returns>The manifest; null if the backup failed.</returns>
    public static BackupManifest? BackUp(this SimulatedNode node, string name, int? keep = null, string address = SimulatedBucket.Address)
    {
        var run = node.Node!.Backups!.Service.NewRun(new BackupRequest(address, name, keep), BackupKind.Manual);
        Run(node, () => run.RunAsync(CancellationToken.None));
        return run.Manifest;
    }

    public static IReadOnlyList<BackupManifest> ListBackups(this SimulatedNode node, string address = SimulatedBucket.Address)
    {
        var (process, catalog) = (node.Machine.Process!, node.Node!.Backups!.Context.CatalogOf(address));
        return process.Simulation.Run(process, () => catalog.ListAsync(CancellationToken.None), Limit);
    }

    /// <returns>The problems that were found.</returns>
    public static IReadOnlyList<string> Verify(this SimulatedNode node, string name, string address = SimulatedBucket.Address)
    {
        var context = node.Node!.Backups!.Context;
        var run = new VerifyRun(context.Storage, context.Pins, address, name);
        Run(node, () => run.RunAsync(CancellationToken.None));
        return run.Progress.Problems;
    }

    public static RestoreProgress Restore(this SimulatedNode node, RestoreRequest request)
    {
        var run = node.Node!.Backups!.NewRestore(request);
        Run(node, () => run.RunAsync(CancellationToken.None));
        return run.Progress;
    }

    /// <summary>A request to restore all tables of a backup, in place of any that exist.</summary>
    public static RestoreRequest All(string backup) => new($"{SimulatedBucket.Address}/{backup}", [], Replace: true);

    private static void Run(SimulatedNode node, Func<Task> command) =>
        node.Machine.Process!.Simulation.Run(node.Machine.Process, command, Limit);
}
