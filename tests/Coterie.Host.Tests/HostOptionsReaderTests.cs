using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Replica.Outliers;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Tests;

public sealed class HostOptionsReaderTests : IDisposable
{
    private const string Valid = """
        {
          "ClusterName": "test", "DataDirectory": "/tmp/somewhere",
          "Cql": { "Address": "127.0.0.1:9042" }, "Peer": { "Address": "127.0.0.1:7000" }, "Admin": { "Address": "127.0.0.1:9180" },
          "InitialNodes": [ "127.0.0.1:7000", "127.0.0.2:7000" ]
        }
        """;

    private readonly string _file = Path.Combine(Path.GetTempPath(), $"coterie-{Guid.NewGuid():N}.json");

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_valid_file_gives_the_options_and_the_defaults()
    {
        var options = Read(Valid, [], out var problems);

        Assert.Empty(problems);
        Assert.NotNull(options);
        Assert.Equal("test", options.ClusterName);
        Assert.Equal("127.0.0.2:7000", options.InitialNodes[1].ToString());
        Assert.Equal("dc1", options.Datacenter);
        Assert.Equal(TimeSpan.FromSeconds(2), options.WriteTimeout);
        Assert.Equal(LogLevel.Information, options.LogLevel);
        Assert.Equal((true, TimeSpan.FromMinutes(1), 20_000), (options.Repair.Enabled, options.Repair.Interval, options.Repair.RowsPerSecond));
        Assert.Equal(50_000, options.Trees.RowsPerSecond);
    }

    [Theory]
    [InlineData("S3:Endpoint", "https://id:hidden@s3.example")]
    [InlineData("S3:Endpoint", "s3.example:9000")]
    [InlineData("S3:Region", "s3.example/")]
    [InlineData("S3:AuthorityFile", "/no/such/file")]
    [InlineData("S3:UploadBytesPerSecond", "0B")]
    public void A_bad_S3_setting_is_refused(string key, string value)
    {
        Assert.Null(Read(Valid, [$"--{key}={value}"], out var problems));

        Assert.Contains(key, Assert.Single(problems));
        Assert.DoesNotMatch("hidden|not a known key", problems[0]);
    }

    [Fact]
    public void Repair_settings_are_read()
    {
        var options = Read(
            Valid,
            ["--Repair:Enabled=false", "--Repair:Interval=10min", "--Repair:RowsPerSecond=1000", "--Trees:RowsPerSecond=2000"],
            out var problems);

        Assert.Empty(problems);
        Assert.Equal((false, TimeSpan.FromMinutes(10), 1_000), (options!.Repair.Enabled, options.Repair.Interval, options.Repair.RowsPerSecond));
        Assert.Equal(2_000, options.Trees.RowsPerSecond);
    }

    [Fact]
    public void Outlier_partition_thresholds_are_read()
    {
        Assert.Equal(new OutlierOptions(), Read(Valid, [], out _)!.Outliers);
        var options = Read(Valid, ["--Partitions:HotPerSecond=0", "--Partitions:HugeBytes=1GiB", "--Partitions:DeletedRows=10"], out var problems);
        Assert.Empty(problems);
        Assert.Equal(new OutlierOptions { HotPerSecond = 0, HugeBytes = 1L << 30, DeletedRows = 10 }, options!.Outliers);
    }

    [Fact]
    public void Caches_take_a_share_of_the_machines_memory_and_its_nodes_divide_it()
    {
        var alone = Read(Valid, [], out _)!;
        var crowded = Read(Valid, ["--Storage:NodesOnMachine=1000"], out _)!;
        Assert.Equal((64L << 20, 16L << 20), (crowded.BlockCacheBytes, crowded.RowCacheBytes));
        Assert.InRange(alone.BlockCacheBytes, 64L << 20, Math.Max(64L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8));
        var said = Read(Valid, ["--Storage:BlockCache=1MiB", "--Storage:RowCache=0B"], out var problems)!;
        Assert.Empty(problems);
        Assert.Equal((1L << 20, 0L), (said.BlockCacheBytes, said.RowCacheBytes));
    }

    [Fact]
    public void Syncs_are_waited_for_unless_another_mode_is_set()
    {
        Assert.Equal(SyncMode.Group, Read(Valid, [], out _)!.Sync);
        var periodic = Read(Valid, ["--Storage:Sync=periodic", "--Storage:SyncInterval=200ms"], out var problems);
        Assert.Empty(problems);
        Assert.Equal((SyncMode.Periodic, TimeSpan.FromMilliseconds(200)), (periodic!.Sync, periodic.SyncInterval));
        Assert.Equal(TimeSpan.FromSeconds(1), Read(Valid, ["--Storage:Sync=periodic"], out _)!.SyncInterval);
        Assert.Equal(SyncMode.None, Read(Valid, ["--Storage:Sync=none"], out _)!.Sync);
    }

    [Theory]
    [InlineData("--Storage:Sync=sometimes", "is not one of Group, Periodic, None")]
    [InlineData("--Storage:SyncInterval=2s", "has no effect unless Storage:Sync is periodic")]
    public void An_unknown_sync_mode_or_an_unused_interval_is_refused(string argument, string problem)
    {
        Assert.Null(Read(Valid, [argument], out var problems));
        Assert.Contains(problem, Assert.Single(problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("COTERIE_DATACENTER", "COTERIE__Datacenter")]
    [InlineData("COTERIE_CLUSTER_NAME", "COTERIE__ClusterName")]
    [InlineData("coterie_Timeouts__Write", "COTERIE__Timeouts__Write")]
    [InlineData("COTERIE.AUTHENTICATION.ENABLED", "COTERIE__Authentication__Enabled")]
    public void A_variable_that_was_meant_as_a_setting_is_refused(string name, string meant)
    {
        var environment = new Hashtable { [name] = "x", ["COTERIE_PORT"] = "tcp://10.0.0.1:9042", ["COTERIE_RACK"] = "r7" };

        Assert.Null(Read(Valid, ["--Rack=r7"], out var problems, environment));
        Assert.Equal([$"environment variable {name}: it is not read; did you mean {meant}, with two underscores?"], problems);
    }

    [Fact]
    public void The_command_line_beats_the_environment_which_beats_the_file()
    {
        var environment = new Hashtable { ["COTERIE__Rack"] = "r-env", ["COTERIE__Timeouts__Write"] = "1500ms", ["PATH"] = "/bin" };

        var options = Read(Valid, ["--Rack=r-cli"], out var problems, environment);

        Assert.Empty(problems);
        Assert.Equal("r-cli", options!.Rack);
        Assert.Equal(TimeSpan.FromMilliseconds(1500), options.WriteTimeout);
    }

    [Fact]
    public void Initial_nodes_can_be_a_comma_separated_string()
    {
        var options = Read(Valid, ["--InitialNodes=127.0.0.9:7000, 127.0.0.1:7000"], out var problems);

        Assert.Empty(problems);
        Assert.Equal(["127.0.0.9:7000", "127.0.0.1:7000"], options!.InitialNodes.Select(node => node.ToString()));
    }

    /// <summary>
    /// If a name has several addresses, every node picks the same one. Another node's name that does not resolve yet is kept for a later lookup.
    /// </summary>
    [Fact]
    public void Host_names_are_resolved()
    {
        var options = Read(Valid, ["--Cql:Address=one:9042", "--Peer:Address=one:7000", "--InitialNodes=one:7000,two:7000,127.0.0.3:7000"], out var problems);

        Assert.Empty(problems);
        Assert.Equal(("127.0.0.1:9042", "127.0.0.1:7000"), (options!.CqlAddress.ToString(), options.PeerAddress.ToString()));
        Assert.Equal(["127.0.0.1:7000", "127.0.0.3:7000"], options.InitialNodes.Select(static node => node.ToString()));
        Assert.Equal(["one:7000", "two:7000", "127.0.0.3:7000"], options.InitialNames.Select(static name => name.ToString()));
    }

    [Fact]
    public void The_system_resolver_resolves_localhost() => Assert.Contains(IPAddress.Loopback, AddressName.LookUp("localhost"));

    [Theory]
    [InlineData("--Cql:Adress=127.0.0.1:1", "command line: Cql:Adress is not a known key; did you mean Cql:Address?")]
    [InlineData("--Repair:Enabled=no", "command line: Repair:Enabled 'no' is not true or false")]
    [InlineData("--Repair:Interval=10ms", "command line: Repair:Interval '10ms' is not between 1s and 1d")]
    [InlineData("--Repair:RowsPerSecond=1e6", "command line: Repair:RowsPerSecond '1e6' is not a whole number, as in 20000")]
    [InlineData("--Trees:RowsPerSecond=0", "command line: Trees:RowsPerSecond '0' is not between 100 and 100000000")]
    [InlineData("--Nonsense=1", "command line: Nonsense is not a known key")]
    [InlineData("--Timeouts:Write=500", "command line: Timeouts:Write '500' is not a number with a unit of time (us, ms, s, min, h or d), as in 2s")]
    [InlineData("--Timeouts:Write=-5s", "command line: Timeouts:Write '-5s' is not a number with a unit of time (us, ms, s, min, h or d), as in 2s")]
    [InlineData("--Timeouts:Write=1us", "command line: Timeouts:Write '1us' is not between 10ms and 10min")]
    [InlineData("--Hints:Rate=64MB", "command line: Hints:Rate '64MB' is not a number with a unit of size (B, KiB, MiB, GiB or TiB), as in 16MiB")]
    [InlineData("--Cql:Address=nowhere.example:9042", "command line: Cql:Address 'nowhere.example:9042' does not resolve: no address is known for that name")]
    [InlineData("--Cql:Address=127.0.0.1", "command line: Cql:Address '127.0.0.1' is not an IP address or a host name with a port, as in 127.0.0.1:9042")]
    [InlineData("--Cql:Address=127.0.0.300:9042", "command line: Cql:Address '127.0.0.300:9042' is not an IP address or a host name with a port, as in 127.0.0.1:9042")]
    [InlineData(
        "--Cql:Address=outside.example:9042",
        "command line: Cql:Address 'outside.example:9042' is not a loopback address, so others can reach it: "
        + "this requires Authentication:Enabled=true and Cql:Tls=Required, or --insecure-no-auth-no-tls")]
    [InlineData("--Cql:Address=127.0.0.1:7000", "command line: Cql:Address '127.0.0.1:7000' is already used by another address setting")]
    [InlineData("--Logging:Level=Loud", "command line: Logging:Level 'Loud' is not one of Trace, Debug, Information, Warning, Error, Critical, None")]
    [InlineData("--Cql:Tls=Required", "Tls:Certificate is missing: TLS needs this node's certificate and those of the trusted authorities ('coterie cert' creates both)")]
    [InlineData("--Cql:ClientCertificates=true", "command line: Cql:ClientCertificates 'true' requires Cql:Tls=Required: without TLS a client cannot present a certificate")]
    [InlineData("--InsecureNoAuthNoTls=yes", "command line: InsecureNoAuthNoTls 'yes' is not true or false")]
    [InlineData(
        "--InitialNodes=127.0.0.2:7000",
        "command line: InitialNodes '127.0.0.2:7000' does not name this node (127.0.0.1:7000), and neither does Join; "
        + "to join an existing cluster, add this node to Join on all nodes, or give only --join with the address of a member")]
    [InlineData("--InitialNodes=127.0.0.1:7000,127.0.0.1:7000", "command line: InitialNodes '127.0.0.1:7000,127.0.0.1:7000' names a node twice")]
    [InlineData(
        "--Cql:Address=10.0.0.1:9042",
        "command line: Cql:Address '10.0.0.1:9042' is not a loopback address, so others can reach it: "
        + "this requires Authentication:Enabled=true and Cql:Tls=Required, or --insecure-no-auth-no-tls")]
    [InlineData(
        "--Cql:Advertise=0.0.0.0:9042",
        "command line: Cql:Advertise '0.0.0.0:9042' stands for every interface; name the address that others use to reach this node")]
    [InlineData(
        "--Admin:Address=10.0.0.1:9180",
        "command line: Admin:Address '10.0.0.1:9180' is not a loopback address, so others can reach it: "
        + "this requires Authentication:Enabled=true and Cql:Tls")]
    [InlineData(
        "--Console:Address=10.0.0.1:9080",
        "command line: Console:Address '10.0.0.1:9080' is not a loopback address, so others can reach it: "
        + "this requires Authentication:Enabled=true and Cql:Tls")]
    [InlineData("--Console:Address=127.0.0.1:9042", "command line: Console:Address '127.0.0.1:9042' is already used by another address setting")]
    [InlineData("--Metrics:Address=127.0.0.1:9180", "command line: Metrics:Address '127.0.0.1:9180' is already used by another address setting")]
    [InlineData("--Console:Address=here", "command line: Console:Address 'here' is not an IP address or a host name with a port, as in 127.0.0.1:9042")]
    [InlineData("rack", "command line: 'rack' is not of the form --Key=Value")]
    public void An_invalid_setting_is_reported_in_one_line(string argument, string problem)
    {
        Assert.Null(Read(Valid, [argument], out var problems));

        Assert.Equal([problem], problems);
    }

    [Fact]
    public void The_console_is_off_unless_it_has_an_address()
    {
        Assert.Null(Read(Valid, [], out _)!.ConsoleAddress);
        Assert.Equal("127.0.0.1:9080", Read(Valid, ["--Console:Address=127.0.0.1:9080"], out _)!.ConsoleAddress!.ToString());
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        Assert.Null(Read("""{ "ClusterName": "", "Cql": { "Address": "x", "Port": 1 }, "Timeouts": { "Read": "5" } }""", [], out var problems));

        Assert.Equal(8, problems.Count);
        Assert.Contains(problems, problem => problem.StartsWith("DataDirectory is missing", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.Contains("Cql:Port is not a known key", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.Contains("Timeouts:Read '5'", StringComparison.Ordinal));
    }

    [Fact]
    public void The_insecure_flag_allows_a_non_loopback_address()
    {
        var options = Read(Valid, ["--Cql:Address=10.0.0.1:9042", HostOptionsReader.InsecureFlag], out var problems);

        Assert.Empty(problems);
        Assert.True(options!.InsecureNoAuthNoTls);
    }

    [Theory]
    [InlineData("{ \"A\": 1, }}")]
    [InlineData("")]
    [InlineData("{ \"ClusterName\": \"a\", \"ClusterName\": \"b\" }")]
    public void A_file_that_is_not_proper_JSON_is_one_problem_that_names_it(string content)
    {
        Assert.Null(Read(content, [], out var problems));

        Assert.StartsWith(_file, Assert.Single(problems), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unwritable_audit_log_is_reported_and_the_check_leaves_no_file_behind()
    {
        var folder = Directory.CreateTempSubdirectory("coterie-audit-");
        try
        {
            var file = Path.Combine(folder.FullName, "audit.log");
            Assert.Equal(file, Read(Valid, [$"--Audit:File={file}"], out _)!.AuditFile);
            Assert.Empty(folder.EnumerateFileSystemInfos());

            File.WriteAllText(file, "a line\n");
            Assert.NotNull(Read(Valid, [$"--Audit:File={file}"], out _));
            Assert.Equal("a line\n", File.ReadAllText(file));

            Assert.Null(Read(Valid, [$"--Audit:File={folder.FullName}/none/audit.log"], out var missing));
            Assert.Contains($"Audit:File '{folder.FullName}/none/audit.log' cannot be written: there is no folder {folder.FullName}/none", Assert.Single(missing), StringComparison.Ordinal);
            Assert.Null(Read(Valid, [$"--Audit:File={folder.FullName}"], out var isFolder));
            Assert.Contains($"Audit:File '{folder.FullName}' is a folder", Assert.Single(isFolder), StringComparison.Ordinal);

            // Not even root can create a file in /proc.
            if (OperatingSystem.IsLinux())
            {
                Assert.Null(Read(Valid, ["--Audit:File=/proc/audit.log"], out var refused));
                Assert.Contains("Audit:File '/proc/audit.log' cannot be written: ", Assert.Single(refused), StringComparison.Ordinal);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_missing_file_is_one_problem_that_names_it()
    {
        var problems = new List<string>();

        Assert.Null(HostOptionsReader.Read("/nowhere/coterie.json", new Hashtable(), [], problems, out _));

        Assert.Equal(["/nowhere/coterie.json: there is no such file"], problems);
    }

    private HostOptions? Read(string json, string[] arguments, out List<string> problems, Hashtable? environment = null)
    {
        File.WriteAllText(_file, json);
        problems = [];
        return HostOptionsReader.Read(_file, environment ?? [], arguments, problems, out _, LookUp);
    }

    private static IPAddress[] LookUp(string host) => host switch
    {
        "one" => [IPAddress.IPv6Loopback, IPAddress.Parse("127.0.0.7"), IPAddress.Loopback],
        "outside.example" => [IPAddress.Parse("192.0.2.1")],
        _ => [],
    };
}
