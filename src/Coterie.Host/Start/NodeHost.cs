using System.Runtime.InteropServices;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Configuration;
using Coterie.Model.Pooling;
using Coterie.Replica.Damage;
using Coterie.Replica.Stores;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Coterie.Host.Start;

/// <summary>
/// The lifecycle of a node process: validate the configuration, printing one line per problem; start; run until a stop request or a fatal
/// error; drain; and report the outcome in the exit code and the last line of output.
/// </summary>
public static partial class NodeHost
{
    internal const string OnlyOneNode = "Nodes must be 1 here: only 'coterie start' can run several nodes";

    /// <param name="console">Starts the web console at <c>Console:Address</c>, alongside the node.</param>
    public static Task<int> RunAsync(NodeArguments arguments, StartConsole console) => RunAsync(arguments, console, supervise: null);

    /// <param name="supervise">Runs the nodes as child processes if <c>Nodes</c> asks for several, and returns the exit code.</param>
    internal static async Task<int> RunAsync(
        NodeArguments arguments, StartConsole console, Func<List<HostOptions>, CancellationToken, Task<int>>? supervise)
    {
        using var signals = new StopSignals();
        if (arguments.ExitWithParent)
        {
            signals.RequestWhenInputEnds();
        }

        try
        {
            var check = await StartCheck.WaitForNetworkAsync(arguments, TimeProvider.System, signals.Token);
            if (check.IsWaiting)
            {
                return ExitCodes.Success;
            }

            if (check.Nodes.Count > 1 && supervise is null)
            {
                check.Problems.Add(OnlyOneNode);
            }

            return check.Problems.Count > 0 ? check.Report()
                : check.Nodes.Count > 1 ? await supervise!(check.Nodes.ConvertAll(static node => node.Options!), signals.Token)
                : await OpenAndRunAsync(check, console, signals.Token);
        }
        catch (IOException e) when (DataDirectory.IsOutOfSpace(e))
        {
            await Console.Error.WriteLineAsync($"coterie: not enough disk space to start: {e.Message}");
            return ExitCodes.Storage;
        }
    }

    private static async Task<int> OpenAndRunAsync(StartCheck check, StartConsole console, CancellationToken stopRequested)
    {
        var (options, targets) = check.Nodes[0];
        using var directory = options is null ? null : DataDirectory.TryOpen(options, check.Problems);
        if (options is null || directory is null)
        {
            return check.Report();
        }

        directory.WritePid();
        using var memory = new IdleMemory(TimeProvider.System);
        NativeHeap.FitTo(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        HeapRoom.ReleaseWhenShort(memory, NativeHeap.Trim);

        IReadOnlyList<string> last;
        int exitCode;
        using (var logging = CreateLogging(options))
        {
            foreach (var doubt in targets.Doubts.Concat(targets.Remarks))
            {
                LogDoubt(logging.CreateLogger("Coterie.Host"), doubt);
            }

            await using var beside = new ConsoleBeside(console, options, logging);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopRequested);
            var watching = AdvertisedNameWatch.RunAsync(options, TimeProvider.System, stop);
            (exitCode, last) = await RunAsync(options, directory, logging, beside, stop.Token);
            await stop.CancelAsync();
            if (await watching is { } outdated)
            {
                (exitCode, last) = (ExitCodes.Unavailable, [.. last, outdated]);
            }
        }

        // Print these lines only after the log has been flushed, so that they come last.
        foreach (var line in last)
        {
            Console.Error.WriteLine($"coterie: {line}");
        }

        return exitCode;
    }

    /// <summary>
    /// Reports all configuration errors and warnings without starting a node. Ports and the data directory are not checked, because a
    /// running node with this configuration would hold them.
    /// </summary>
    public static int Check(NodeArguments arguments) => new StartCheck(arguments).Report();

    /// <summary>Runs the node, and starts it again after each failure that a new start mends.</summary>
    private static async Task<(int ExitCode, IReadOnlyList<string> LastLines)> RunAsync(
        HostOptions options, DataDirectory directory, ILoggerFactory logging, ConsoleBeside console, CancellationToken stop)
    {
        var log = logging.CreateLogger("Coterie.Host");
        StorageCorruptException? compactionDamage = null;
        while (await RunOnceAsync(options, directory, logging, console, compactionDamage, stop) is { } failure)
        {
            if (!MayStartAgain(failure, compactionDamage, options, directory, log))
            {
                return Describe(failure);
            }

            if (failure is StorageFailedException { InnerException: StorageCorruptException met })
            {
                LogNoCompactions(log, met.Message);
                compactionDamage = met;
            }
            else if (DamageIn(failure) is { } damage)
            {
                if (!TrySetAside(directory, damage, log))
                {
                    return Describe(damage);
                }

                compactionDamage = null;
            }
        }

        LogStopped(log);
        return (ExitCodes.Success, []);
    }

    /// <summary>Whether the node may start again within this process. A damaged store must be set aside first, which can fail.</summary>
    private static bool MayStartAgain(
        Exception failure, StorageCorruptException? compactionDamage, HostOptions options, DataDirectory directory, ILogger log) => failure switch
    {
        // The node has just found that it was removed while it was down. One of several exits instead, because its neighbours may
        // have been removed too: its next start chooses anew which of them to join beside.
        BootstrapException => options.Nodes == 1 && directory.MayRejoin(options.RejoinToken),

        // After the first two, the node has set its store aside itself if it had to. After the third, it keeps its store.
        SecondClusterException or OldStoreException or RestartException or DamagedStoreException => true,

        // A compaction has met damage. The store can still be read, and takes writes again without compactions.
        StorageFailedException { InnerException: StorageCorruptException } => compactionDamage is null,

        // The node cannot start on its store, so only the file of known peers tells whether others can refill it.
        StorageCorruptException => new KnownPeers(directory.PeersPath, options, log).Options().HasOthers,
        _ => false,
    };

    /// <returns>The failure; null after a stop request.</returns>
    private static async Task<Exception?> RunOnceAsync(
        HostOptions options, DataDirectory directory, ILoggerFactory logging, ConsoleBeside console,
        StorageCorruptException? compactionDamage, CancellationToken stop)
    {
        var log = logging.CreateLogger("Coterie.Host");
        try
        {
            await using var node = await RunningNode.StartAsync(
                options, directory, logging, stop, isService: true, giveUp: ExitStuck, compactionDamage: compactionDamage);
            LogReady(log, options.CqlAddress, options.PeerAddress, options.AdminAddress);
            await console.StartAsync(stop);
            var failure = await node.UntilStoppedAsync(stop);
            LogStopping(log);
            if (failure is null || !MayStartAgain(failure, compactionDamage, options, directory, log))
            {
                ServiceManager.Stopping();
            }

            await node.DrainAsync();
            if (failure is LeftClusterException)
            {
                directory.NoteToken(options.RejoinToken);
                directory.NoteLeft();
            }

            return failure;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return null;
        }
        catch (LeftClusterException left)
        {
            // The node was removed from the cluster while it was down. It did not start, so report a failure.
            directory.NoteLeft();
            return new BootstrapException([left.Message]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StorageFailedException or StorageCorruptException or StorageFullException
            or StorageTooNewException or UnreadableFormatException or BootstrapException or SecondClusterException or ReplacedStoreException
            or OldStoreException or RestartException or MalformedDataException or BrokenInvariantException)
        {
            return e;
        }
    }

    /// <summary>Ends a stuck process at once, without exit handlers, which could block too. The store recovers as after a crash.</summary>
    private static void ExitStuck(string problem)
    {
        Console.Error.WriteLine($"coterie: the node is stuck, and exits so that it can be restarted: {problem}");
        if (OperatingSystem.IsWindows())
        {
            Environment.FailFast(problem);
        }

        ExitAtOnce(ExitCodes.BrokenInvariant);
    }

    [LibraryImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial void ExitAtOnce(int status);

    private static StorageCorruptException? DamageIn(Exception failure) => failure as StorageCorruptException ?? failure.InnerException as StorageCorruptException;

    private static bool TrySetAside(DataDirectory directory, StorageCorruptException damage, ILogger log)
    {
        try
        {
            if (directory.TrySetStoreAside(TimeProvider.System.GetUtcNow()) is { } aside)
            {
                LogSetAside(log, damage.Message, aside);
                return true;
            }

            LogNotAgain(log, damage.Message, DataDirectory.BetweenSetAsides);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotSetAside(log, damage.Message, e.Message);
        }

        return false;
    }

    private static (int ExitCode, IReadOnlyList<string> LastLines) Describe(Exception error)
    {
        var text = error.Message.ReplaceLineEndings("; ");
        return error switch
        {
            LeftClusterException => (ExitCodes.Success, [text]),
            BootstrapException => (ExitCodes.Configuration, error.Message.Split(Environment.NewLine)),
            StorageTooNewException or UnreadableFormatException or ReplacedStoreException => (ExitCodes.Configuration, [text]),
            StorageCorruptException => (ExitCodes.Storage, [$"stored data is damaged, and will not be served: {text}"]),
            MalformedDataException => (ExitCodes.Storage, [$"stored data cannot be read: {text}"]),
            StorageFailedException => (ExitCodes.Storage, [$"the store has failed: {text}"]),
            StorageFullException => (ExitCodes.Storage, [$"not enough disk space to start: {text}"]),
            IOException => (ExitCodes.Storage, [text]),
            _ => (ExitCodes.BrokenInvariant, [$"{error.GetType().Name}: {text}"]),
        };
    }

    private static ILoggerFactory CreateLogging(HostOptions options) => LoggerFactory.Create(builder =>
    {
        builder.SetMinimumLevel(options.LogLevel).AddFilter("Microsoft", LogLevel.Warning);
        if (options.LogsJson)
        {
            builder.AddJsonConsole(static console =>
            {
                console.UseUtcTimestamp = true;
                console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";
            });
        }
        else
        {
            builder.AddSimpleConsole(static console =>
            {
                console.SingleLine = true;
                console.UseUtcTimestamp = true;
                console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";

                // Messages quote text from clients, so the command escapes all control characters on a terminal.
                console.ColorBehavior = LoggerColorBehavior.Disabled;
            });
        }
    });

    [LoggerMessage(Level = LogLevel.Information, Message = "Up: CQL {Cql}, peers {Peer}, admin {Admin}")]
    private static partial void LogReady(ILogger log, System.Net.IPEndPoint cql, System.Net.IPEndPoint peer, System.Net.IPEndPoint admin);

    [LoggerMessage(Level = LogLevel.Error, Message = "The store is damaged: {Reason}. It was set aside as {Aside}; this node starts with an empty one, and recovers its data from the other replicas")]
    private static partial void LogSetAside(ILogger log, string reason, string aside);

    [LoggerMessage(Level = LogLevel.Error, Message = "The store is damaged: {Reason}. Another was set aside within the last {While}: check the disk. This node stays down")]
    private static partial void LogNotAgain(ILogger log, string reason, TimeSpan @while);

    [LoggerMessage(Level = LogLevel.Error, Message = "The store is damaged: {Reason}. It cannot be set aside, so this node stays down: {Problem}")]
    private static partial void LogNotSetAside(ILogger log, string reason, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "A compaction has met damage: {Reason}. This node starts again without compactions")]
    private static partial void LogNoCompactions(ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The configuration is probably not what you meant: {Doubt}")]
    private static partial void LogDoubt(ILogger log, string doubt);

    [LoggerMessage(Level = LogLevel.Information, Message = "Stopping")]
    private static partial void LogStopping(ILogger log);

    [LoggerMessage(Level = LogLevel.Information, Message = "Stopped")]
    private static partial void LogStopped(ILogger log);
}

/// <summary>The arguments of <c>coterie start</c>.</summary>
/// <param name="Settings">The settings as typed: <c>--Key=Value</c>.</param>
/// <param name="ExitWithParent">True to stop when standard input closes, which happens when the parent process exits.</param>
public sealed record NodeArguments(string? ConfigFile, IReadOnlyList<string> Settings, bool ExitWithParent)
{
    /// <summary>Which of <c>Nodes</c> a supervised process runs, counting from 1. Null in the process that the operator started.</summary>
    internal int? Number { get; init; }
}
