namespace Coterie.Cli.Migrate.Progress;

/// <summary>Tracks the finished token ranges of a run and saves the state periodically. A crash only repeats unsaved work.</summary>
internal sealed class MigrationProgress(string path, MigrationState state, TimeProvider time)
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private long _saved = time.GetTimestamp();

    public MigrationState State => state;

    /// <exception cref="InvalidDataException">The state cannot be used; the message says what to do.</exception>
    public static MigrationProgress Open(string path, string source, string target, TimeProvider time)
    {
        var state = StateFile.Read(path);
        if (state is not null && (state.Source != source || state.Target != target))
        {
            throw new InvalidDataException($"{path} belongs to a migration from {state.Source} to {state.Target}, but this one is from {source} to {target}: name another file with --state");
        }

        state ??= MigrationState.Begin(source, target, time.GetUtcNow());
        state.BeginRun();
        return new MigrationProgress(path, state, time);
    }

    /// <summary>Returns the path of the file that records the copied rows of a token range.</summary>
    public string CopiedRowsPath(TableProgress table, int range) => Path.Combine(Directory.CreateDirectory(path + ".rows").FullName, $"{table.TargetId:N}-{range}");

    public void Finish(TableProgress table, int range)
    {
        lock (_gate)
        {
            table.Done.Add(range);
            if (time.GetElapsedTime(_saved) > SaveInterval)
            {
                Save();
            }
        }
    }

    public void Save()
    {
        lock (_gate)
        {
            StateFile.Write(path, state);
            _saved = time.GetTimestamp();
        }
    }
}
