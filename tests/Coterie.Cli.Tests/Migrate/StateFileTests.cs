using Coterie.Cli.Migrate.Progress;

namespace Coterie.Cli.Tests.Migrate;

public sealed class StateFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-migrate-");

    private string State => Path.Combine(_directory.FullName, "state");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void The_state_round_trips()
    {
        var state = MigrationState.Begin("old", "new", DateTimeOffset.UnixEpoch.AddHours(1));
        state.BeginRun();
        state.Tables["k.t"] = new TableProgress(Guid.NewGuid(), Guid.NewGuid(), HadRows: true, Ranges: 4) { Done = [0, 2] };

        StateFile.Write(State, state);
        StateFile.Write(State, state);
        var read = StateFile.Read(State)!;

        Assert.Equal(("old", "new", state.Began, 1, false), (read.Source, read.Target, read.Began, read.Run, read.IsComplete));
        Assert.Equal([1, 3], read.Tables["k.t"].Left);
        Assert.Equal(state.Tables["k.t"].TargetId, read.Tables["k.t"].TargetId);
        Assert.True(read.Tables["k.t"].HadRows);
    }

    [Fact]
    public void A_missing_file_reads_as_null() => Assert.Null(StateFile.Read(State));

    [Fact]
    public void A_damaged_file_is_refused()
    {
        StateFile.Write(State, MigrationState.Begin("old", "new", DateTimeOffset.UnixEpoch));
        var text = File.ReadAllText(State);
        string[] damaged = ["", "{}", text[..^9], text.Replace("old", "ald", StringComparison.Ordinal), text + text];

        Assert.All(damaged, one =>
        {
            File.WriteAllText(State, one);
            Assert.Contains("is damaged", Assert.Throws<InvalidDataException>(() => StateFile.Read(State)).Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_file_for_other_clusters_is_refused()
    {
        StateFile.Write(State, MigrationState.Begin("old", "new", DateTimeOffset.UnixEpoch));

        Assert.Throws<InvalidDataException>(() => MigrationProgress.Open(State, "old", "other", TimeProvider.System));
    }

    [Fact]
    public void A_run_resumes_an_interrupted_run_and_starts_over_after_a_complete_one()
    {
        var state = MigrationState.Begin("old", "new", DateTimeOffset.UnixEpoch);
        state.Tables["k.t"] = new TableProgress(default, default, HadRows: false, Ranges: 2) { Done = [1] };
        state.BeginRun();
        Assert.Equal([0], state.Tables["k.t"].Left);

        state.IsComplete = true;
        state.BeginRun();

        Assert.Equal([0, 1], state.Tables["k.t"].Left);
        Assert.Equal((2, false), (state.Run, state.IsComplete));
    }

    [Fact]
    public void Copied_rows_are_remembered_with_their_latest_time()
    {
        var rows = CopiedRows.Open(State);
        rows.Note([(1, 10), (2, 20)]);
        rows.Note([(1, 30), (2, 5)]);

        // Simulate a file truncated in the middle of a record.
        File.AppendAllText(State, "cut");
        CopiedRows.Open(State).Note([(3, 40)]);
        var read = CopiedRows.Open(State);

        Assert.Equal([30, 20, 40, null], new UInt128[] { 1, 2, 3, 4 }.Select(read.TimeOf));
    }
}
