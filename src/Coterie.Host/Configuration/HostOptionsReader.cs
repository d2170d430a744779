using System.Collections;
using System.Net;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Coordinator.Hints;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Host.Access;
using Coterie.Host.Dynamo;
using Coterie.Host.Network.Tls;
using Coterie.Repair;
using Coterie.Replica.Outliers;
using Coterie.Replica.Trees;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Configuration;

/// <summary>
/// Reads a node's configuration, and defines every key with its type, range and default. Unknown keys, wrong units, out-of-range values and
/// missing keys are errors, and all errors are collected before any is reported.
/// </summary>
public static class HostOptionsReader
{
    private const string InsecureKey = "InsecureNoAuthNoTls";
    private const int RowsPerSecondMin = 100;
    private const int RowsPerSecondMax = 100_000_000;
    private const int NodesOnMachineMax = 1_000;

    /// <summary>The command-line flag for <c>InsecureNoAuthNoTls=true</c>.</summary>
    public const string InsecureFlag = "--insecure-no-auth-no-tls";

    /// <summary>The key that lists members of the cluster to join.</summary>
    public const string JoinKey = "Join";

    /// <summary>The key that names a permanently lost node for the joining node to replace.</summary>
    public const string ReplaceKey = "Replace";

    /// <param name="targets">The valid settings that startup must check against the machine, even if others are invalid.</param>
    /// <param name="lookUp">Resolves a host name. Null uses the system resolver.</param>
    /// <returns>The options, or null if there was any problem.</returns>
    public static HostOptions? Read(
        string? file,
        IDictionary environment,
        IEnumerable<string> arguments,
        List<string> problems,
        out StartTargets targets,
        Func<string, IEnumerable<IPAddress>>? lookUp = null) => ReadNode(1, file, environment, arguments, problems, out targets, lookUp);

    /// <summary>Reads the options of one of the nodes that <c>Nodes</c> asks for.</summary>
    /// <param name="number">Counts from 1.</param>
    internal static HostOptions? ReadNode(
        int number,
        string? file,
        IDictionary environment,
        IEnumerable<string> arguments,
        List<string> problems,
        out StartTargets targets,
        Func<string, IEnumerable<IPAddress>>? lookUp = null)
    {
        targets = new StartTargets(null, null, null, null, null, null);
        lookUp ??= AddressName.LookUp;
        string[] typed = [.. arguments.Select(static argument => argument == InsecureFlag ? $"--{InsecureKey}=true" : argument)];
        var founding = new FoundingCheck(file, found => Sources(file, environment, typed, found), lookUp);
        return Sources(file, environment, typed, problems) is { } sources
            ? Read(number, sources, founding, lookUp, problems, out targets)
            : null;
    }

    /// <returns>Null if the file cannot be read. Every required key would then be reported missing.</returns>
    private static SettingSources? Sources(string? file, IDictionary environment, string[] arguments, List<string> problems)
    {
        var sources = new SettingSources(problems);
        sources.AddTelemetryEnvironment(environment);
        if (file is not null)
        {
            sources.AddJsonFile(file);
            if (problems.Count > 0)
            {
                return null;
            }
        }

        sources.AddEnvironment(environment);
        sources.AddCommandLine(arguments);
        return sources;
    }

    private static HostOptions? Read(
        int number,
        SettingSources sources,
        FoundingCheck founding,
        Func<string, IEnumerable<IPAddress>> lookUp,
        List<string> problems,
        out StartTargets targets)
    {
        var settings = new SettingReader(sources.All, problems, lookUp);
        LiteralSettings.Check(settings, sources.All);
        var machine = new MachineSettings(settings, sources.All).Select(number);
        var clusterName = settings.RequiredText("ClusterName");
        var dataDirectory = settings.RequiredText("DataDirectory");
        var datacenter = settings.Text("Datacenter", "dc1");
        var rack = Rack(settings);
        var addresses = new AddressSettings(settings);
        var (cql, peer, localAdmin) = (addresses.AdvertisedCql, addresses.AdvertisedPeer, addresses.LocalAdmin);
        var lists = PeerLists.Read(settings, peer, lookUp);
        var (joins, names) = (lists.Joins, lists.Initial);
        var replaces = settings.Text(ReplaceKey, "");
        var beside = settings.Text(MachineSettings.BesideKey, "");
        var rejoinToken = settings.Text("RejoinToken", "");
        var compresses = settings.Boolean("Peer:CompressBetweenDatacenters", true);
        var formNewCluster = settings.Boolean("FormNewCluster", false);
        var servesAlone = settings.Boolean("ServeAlone", false);
        var acceptsOldDisk = settings.Boolean("AcceptOldDisk", false);
        var needsLogin = settings.Boolean("Authentication:Enabled", false);
        var firstRole = settings.Text("Authentication:FirstRoleFile", "");
        var firstRoleName = FirstRoleName(settings, hasFile: firstRole.Length > 0);
        var audit = settings.Text("Audit:File", "");
        var backups = BackupSettings.Read(settings);
        var metricsToken = settings.Text("Metrics:TokenFile", "");
        var telemetry = TelemetrySettings.Read(settings, sources.TelemetryHeaders);
        var tls = TlsSettings.Read(settings, cql, peer, lists);
        var s3 = S3Settings.Read(settings);
        var insecure = settings.Boolean(InsecureKey, false);
        var dynamo = Dynamo(settings, addresses.Dynamo, needsLogin, tls);
        var keyFile = ReadKeyFile(settings, isNeeded: dynamo is not null && needsLogin);
        var write = settings.Length("Timeouts:Write", TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10));
        var read = settings.Length("Timeouts:Read", TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10));
        var range = settings.Length("Timeouts:Range", TimeSpan.FromSeconds(10), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10));
        var drain = settings.Length("Timeouts:Drain", TimeSpan.FromSeconds(12), TimeSpan.Zero, TimeSpan.FromMinutes(10));
        var neighbours = settings.Number("Storage:NodesOnMachine", 1, 1, NodesOnMachineMax);
        var onDisk = settings.Number("Storage:NodesOnDisk", 1, 1, NodesOnMachineMax);
        var isLocalOneLiteral = settings.Boolean("Cql:LiteralLocalOne", false);
        var allowsAnyTimestamp = settings.Boolean(Model.Time.TimestampLimits.Setting, false);
        var slow = settings.Length("Cql:SlowAfter", TimeSpan.FromMilliseconds(500), TimeSpan.Zero, TimeSpan.FromMinutes(10));
        var blockCache = settings.Bytes("Storage:BlockCache", CacheSizes.BlockCache(neighbours), 1L << 20, 1L << 40);
        var rowCache = settings.Bytes("Storage:RowCache", CacheSizes.RowCache(neighbours), 0, 1L << 40);
        var (sync, syncInterval) = Sync(settings);
        var bootIdFile = settings.Text("Storage:BootIdFile", "/proc/sys/kernel/random/boot_id");
        var hints = Hints(settings);
        var drops = new DropOptions { KeepFor = settings.Length("KeepDropped", new DropOptions().KeepFor, TimeSpan.Zero, TimeSpan.FromDays(30)) };
        var repair = Repair(settings);
        var trees = new TreeOptions
        {
            RowsPerSecond = settings.Number("Trees:RowsPerSecond", new TreeOptions().RowsPerSecond, RowsPerSecondMin, RowsPerSecondMax),
            CleanRowsPerSecond = settings.Number("Trees:CleanRowsPerSecond", new TreeOptions().CleanRowsPerSecond, 0, RowsPerSecondMax),
        };
        var outliers = new OutlierOptions
        {
            HotPerSecond = settings.Number("Partitions:HotPerSecond", new OutlierOptions().HotPerSecond, 0, int.MaxValue),
            HugeBytes = settings.Bytes("Partitions:HugeBytes", new OutlierOptions().HugeBytes, 0, 1L << 40),
            DeletedRows = settings.Number("Partitions:DeletedRows", new OutlierOptions().DeletedRows, 0, int.MaxValue),
        };
        var scrubInterval = settings.Length("Trees:ScrubInterval", TimeSpan.FromDays(7), TimeSpan.FromSeconds(1), TimeSpan.FromDays(365));
        var scrubRate = settings.Bytes("Trees:ScrubRate", 8L << 20, 64L << 10, 1L << 40);
        var formats = new FormatOptions
        {
            Hold = settings.Boolean("FormatLevel:Hold", false),
            RaiseAfter = settings.Length("FormatLevel:RaiseAfter", new FormatOptions().RaiseAfter, TimeSpan.FromSeconds(1), TimeSpan.FromDays(30)),
        };
        var isLab = settings.Boolean("Lab:Enabled", false);
        var logLevel = settings.Choice("Logging:Level", LogLevel.Information);
        var logsJson = settings.Boolean("Logging:Json", false);
        settings.ReportUnknown();
        problems.AddRange(sources.MisspeltVariables(settings.Known));
        addresses.CheckSecurity(insecure, needsLogin, hasMetricsToken: metricsToken.Length > 0, tls);
        addresses.CheckApart();
        if (replaces.Length > 0 && !joins && lists.Further.IsEmpty)
        {
            settings.Report(ReplaceKey, "needs Join: a node replaces another by joining its cluster");
        }

        if (beside.Length > 0 && !joins && machine.IsEmpty)
        {
            settings.Report(MachineSettings.BesideKey, "needs Join, and a node that is not in InitialNodes: only a node that joins can share a machine");
        }

        CheckTokenFile(settings, metricsToken);
        CheckAuditFile(settings, audit);
        targets = new StartTargets(clusterName, dataDirectory, addresses.Cql, addresses.Peer, localAdmin, addresses.Console)
        {
            RemoteAdminAddress = addresses.RemoteAdmin,
            MetricsAddress = addresses.Metrics,
            DynamoAddress = addresses.Dynamo,
            Doubts = settings.Doubts,
            Remarks = settings.Remarks,
            Unresolved = settings.Unresolved,
        };
        if (problems.Count > 0 || clusterName is null || dataDirectory is null || cql is null || peer is null || localAdmin is null)
        {
            return null;
        }

        var formedAlone = FoundingCheck.FormsAlone(lists, machine);
        return new HostOptions
        {
            ClusterName = clusterName,
            DataDirectory = Path.GetFullPath(dataDirectory),
            Datacenter = datacenter,
            Rack = rack,
            CqlAddress = cql,
            PeerAddress = peer,
            CqlListening = cql.Equals(addresses.Cql) ? null : addresses.Cql,
            PeerListening = peer.Equals(addresses.Peer) ? null : addresses.Peer,
            AdminAddress = localAdmin,
            RemoteAdminAddress = addresses.RemoteAdmin,
            ConsoleAddress = addresses.Console,
            Dynamo = dynamo,
            KeyFile = keyFile,
            InitialNames = names,
            InitialNodes = [.. names.Select(name => name.Resolve(lookUp)).OfType<IPEndPoint>()],
            FurtherNames = lists.Further,
            Name = lists.Name,
            RejoinToken = rejoinToken,
            LookUp = lookUp,
            Joins = joins,
            WouldFormAloneAsync = () => Task.Run(() => founding.FormsAloneNow(machine) ?? formedAlone),
            Replaces = replaces,
            Beside = beside,
            Machine = machine,
            FormNewCluster = formNewCluster,
            CompressesBetweenDatacenters = compresses,
            ServesAlone = servesAlone,
            AcceptsOldDisk = acceptsOldDisk,
            NeedsLogin = needsLogin,
            MetricsAddress = addresses.Metrics,
            Backups = backups,
            MetricsTokenFile = metricsToken.Length > 0 ? metricsToken : null,
            Telemetry = telemetry,
            AuditFile = audit.Length > 0 ? Path.GetFullPath(audit) : null,
            LogsJson = logsJson,
            Tls = tls,
            S3 = s3,
            FirstRoleFile = firstRole.Length > 0 ? firstRole : null,
            FirstRoleName = firstRoleName,
            InsecureNoAuthNoTls = insecure,
            WriteTimeout = write,
            ReadTimeout = read,
            RangeTimeout = range,
            DrainTimeout = drain,
            SlowAfter = slow,
            IsLocalOneLiteral = isLocalOneLiteral,
            AllowsAnyTimestamp = allowsAnyTimestamp,
            BlockCacheBytes = blockCache,
            RowCacheBytes = rowCache,
            Cores = Math.Max(1, Environment.ProcessorCount / neighbours),
            NodesOnDisk = onDisk,
            Sync = sync,
            SyncInterval = syncInterval,
            BootIdFile = bootIdFile,
            Hints = hints,
            Drops = drops,
            Repair = repair,
            Trees = trees,
            Outliers = outliers,
            Formats = formats,
            ScrubInterval = scrubInterval,
            ScrubBytesPerSecond = scrubRate,
            IsLab = isLab,
            LogLevel = logLevel,
        };
    }

    /// <summary>Reads the DynamoDB API settings. The API is secured like CQL: it uses HTTPS if CQL requires TLS.</summary>
    private static DynamoOptions? Dynamo(SettingReader settings, IPEndPoint? address, bool needsLogin, TlsOptions tls)
    {
        var mode = settings.Choice("DynamoDb:Consistency", TableMode.Global);
        var origins = Origins(settings, needsLogin);
        var (isEncrypted, acceptsAll) = (settings.Boolean("DynamoDb:EncryptedAtRest", false), settings.Boolean("DynamoDb:AcceptUnsupportedSettings", false));
        var accepted = acceptsAll ? AcceptedSettings.All : isEncrypted ? AcceptedSettings.Encryption : AcceptedSettings.None;
        return address is null ? null : new DynamoOptions(address, tls.Clients == ClientTls.Required, mode) { Origins = origins, Accepted = accepted };
    }

    private static IReadOnlyList<string> Origins(SettingReader settings, bool needsLogin)
    {
        const string Key = "DynamoDb:AllowedOrigins";
        var origins = settings.Texts(Key, Parse, "is not * or a scheme and a host with an optional port, as in https://shop.example");
        if (!needsLogin && origins.Contains(AllowedOrigins.Any))
        {
            settings.Doubt(Key, "lets every web page read and change all tables, because Authentication:Enabled is false");
        }

        return origins;

        static string? Parse(string text) => text == AllowedOrigins.Any ? text
            : AllowedOrigins.OriginOf(text) is { } origin && new Uri(text).PathAndQuery is "/" or "" ? origin
            : null;
    }

    private static KeyFile? ReadKeyFile(SettingReader settings, bool isNeeded)
    {
        try
        {
            if (settings.Text(KeyFile.Setting, "") is { Length: > 0 } path)
            {
                return KeyFile.Read(path);
            }

            if (isNeeded)
            {
                settings.Report("DynamoDb:Address", $"needs {KeyFile.Setting} where Authentication:Enabled is true: {KeyFile.HowToMake}");
            }
        }
        catch (FormatException e)
        {
            settings.Report(KeyFile.Setting, $"{e.Message}: {KeyFile.HowToMake}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report(KeyFile.Setting, $"cannot be read: {e.Message}");
        }

        return null;
    }

    /// <summary>The first line of <c>RackFile</c>, or <c>Rack</c> if there is no such line.</summary>
    private static string Rack(SettingReader settings)
    {
        const string Key = "RackFile";
        const int LengthMax = 256;
        var (rack, file) = (settings.Text("Rack", "rack1"), settings.Text(Key, ""));
        try
        {
            var line = file.Length > 0 ? File.ReadLines(file).FirstOrDefault("").Trim() : "";
            if (line.Length > LengthMax || line.Any(char.IsControl))
            {
                settings.Report(Key, $"must have at most {LengthMax} printable characters on its first line");
            }

            return line.Length > 0 ? line : rack;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report(Key, $"cannot be read: {e.Message}");
            return rack;
        }
    }

    private static string? FirstRoleName(SettingReader settings, bool hasFile)
    {
        const string Key = "Authentication:FirstRoleName";
        var name = settings.Text(Key, "");
        if (name.Length > 0 && !hasFile)
        {
            settings.Report(Key, "needs Authentication:FirstRoleFile, with the role's password");
        }

        return name.Length > 0 ? name : null;
    }

    private static (SyncMode Mode, TimeSpan Interval) Sync(SettingReader settings)
    {
        var mode = settings.Choice("Storage:Sync", SyncMode.Group);
        var interval = settings.Length("Storage:SyncInterval", new StorageWriterOptions().SyncInterval, TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1));
        if (mode != SyncMode.Periodic && settings.IsGiven("Storage:SyncInterval"))
        {
            settings.Report("Storage:SyncInterval", "has no effect unless Storage:Sync is periodic");
        }

        return (mode, interval);
    }

    private static HintOptions Hints(SettingReader settings)
    {
        var otherwise = HintOptions.Default;
        var hints = new HintOptions
        {
            Window = settings.Length("Hints:Window", otherwise.Window, TimeSpan.Zero, TimeSpan.FromDays(30)),
            BytesMax = settings.Bytes("Hints:Bytes", otherwise.BytesMax, 1L << 20, 1L << 50),
            BytesPerTargetMax = settings.Bytes("Hints:BytesPerTarget", Math.Min(otherwise.BytesPerTargetMax, otherwise.BytesMax), 1L << 20, 1L << 50),
            BytesPerSecond = settings.Bytes("Hints:Rate", otherwise.BytesPerSecond, 1L << 10, 1L << 40),
        };
        if (hints.BytesPerTargetMax > hints.BytesMax && settings.IsGiven("Hints:BytesPerTarget"))
        {
            settings.Report("Hints:BytesPerTarget", $"is more than Hints:Bytes, {ByteSize.Format(hints.BytesMax)}");
        }

        return hints;
    }

    private static RepairOptions Repair(SettingReader settings)
    {
        var otherwise = new RepairOptions();
        return otherwise with
        {
            Enabled = settings.Boolean("Repair:Enabled", otherwise.Enabled),
            Interval = settings.Length("Repair:Interval", otherwise.Interval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)),
            RowsPerSecond = settings.Number("Repair:RowsPerSecond", otherwise.RowsPerSecond, RowsPerSecondMin, RowsPerSecondMax),
        };
    }

    private static void CheckTokenFile(SettingReader settings, string file)
    {
        try
        {
            if (file.Length > 0 && string.IsNullOrWhiteSpace(File.ReadLines(file).FirstOrDefault()))
            {
                settings.Report("Metrics:TokenFile", "has no token on its first line");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report("Metrics:TokenFile", $"cannot be read: {e.Message}");
        }
    }

    /// <summary>Checks that the audit file is writable. The file is not created, since the check may run under another account than the node.</summary>
    private static void CheckAuditFile(SettingReader settings, string file)
    {
        if (file.Length == 0)
        {
            return;
        }

        var path = Path.GetFullPath(file);
        var folder = Path.GetDirectoryName(path);
        try
        {
            if (Directory.Exists(path))
            {
                settings.Report("Audit:File", "is a folder");
            }
            else if (!Directory.Exists(folder))
            {
                settings.Report("Audit:File", $"cannot be written: there is no folder {folder}");
            }
            else if (File.Exists(path))
            {
                new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }
            else
            {
                new FileStream($"{path}.{Environment.ProcessId}", FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose).Dispose();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report("Audit:File", $"cannot be written: {e.Message}");
        }
    }
}

/// <summary>
/// The settings that refer to directories and addresses, which are checked before startup. A missing or invalid setting is null; the others
/// are still checked, so that all problems are reported at once.
/// </summary>
public sealed record StartTargets(string? ClusterName, string? DataDirectory, IPEndPoint? CqlAddress, IPEndPoint? PeerAddress, IPEndPoint? AdminAddress, IPEndPoint? ConsoleAddress)
{
    public IPEndPoint? RemoteAdminAddress { get; init; }

    public IPEndPoint? MetricsAddress { get; init; }

    public IPEndPoint? DynamoAddress { get; init; }

    /// <summary>Configuration warnings that do not prevent startup, one line each.</summary>
    public IReadOnlyList<string> Doubts { get; init; } = [];

    /// <summary>Warnings about settings that a working node may have to keep. Unlike doubts, they do not fail a check.</summary>
    internal IReadOnlyList<string> Remarks { get; init; } = [];

    /// <inheritdoc cref="SettingReader.Unresolved"/>
    internal IReadOnlyList<string> Unresolved { get; init; } = [];
}
