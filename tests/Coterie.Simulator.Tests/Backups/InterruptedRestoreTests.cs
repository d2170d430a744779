using Coterie.Model.Metadata;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Backups.BackupScripts;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>A restore that is repeated at another node, after its contact node has died.</summary>
public sealed class InterruptedRestoreTests
{
    /// <summary>
    /// The contact node dies as it learns that one of its schema changes is decided. The other voters have only accepted that change, and
    /// the next proposal completes it.
    /// </summary>
    [Fact]
    public void A_restore_resumes_after_any_schema_change_that_was_not_announced() => Run(new(), static (script, _) =>
    {
        const int ChangesOfOneRestore = 4;
        script.MustBackUp("one");
        var contact = script.Cluster.Nodes[1];
        for (var changes = 1; changes <= ChangesOfOneRestore; changes++)
        {
            var last = script.Cluster.Newest.Epoch.Value + changes;
            var first = contact.Node!.Backups!.NewRestore(BackupCommands.All("one"));
            contact.Machine.Process!.Post(async () => await first.RunAsync(CancellationToken.None));
            script.Await(() => contact.LastMetadata.Epoch.Value == last);
            contact.Crash(silent: false);

            script.MustRestore("one");

            Assert.Null(RestoreMark.Of(Assert.Single(script.Cluster.Newest.Keyspaces["s"].VisibleTables)));
            Assert.Equal(Keys, script.Longs("SELECT k FROM s.t").Count);
            contact.Start();
            script.Cluster.AwaitServing(Script.Limit);
            script.Await(() => contact.LastMetadata.Epoch == script.Cluster.Newest.Epoch);
        }
    });
}
