using Coterie.Backups;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Backups;

/// <summary>The scheduled backups of one run: their bucket, their interval, and when each was made.</summary>
internal sealed class BackupSchedule
{
    private readonly SimulatedBackups _backups;

    /// <param name="mistake">Plants a mistake in the cluster that is backed up.</param>
    public BackupSchedule(TimeSpan interval, Func<SimulatedBackups, SimulatedBackups>? mistake = null)
    {
        Interval = interval;
        var backups = new SimulatedBackups(new SimulatedBucket { Written = Times.Written }) { Asked = Times.Asked };
        _backups = mistake is null ? backups : mistake(backups);
    }

    public TimeSpan Interval { get; }

    public BackupTimeline Times { get; } = new();

    public SimulatedBucket Bucket => _backups.Bucket;

    /// <summary>Returns the options of a cluster that makes these backups.</summary>
    public SimulatedClusterOptions AddTo(SimulatedClusterOptions cluster) => cluster with
    {
        Backups = _backups,
        Configure = options => cluster.Configure(options) with
        {
            Backups = new BackupOptions(SimulatedBucket.Address, Interval, Keep: 5, KeepDaily: 0),
        },
    };
}
