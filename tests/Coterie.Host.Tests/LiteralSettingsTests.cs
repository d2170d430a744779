using System.Collections;
using Coterie.Host.Configuration;

namespace Coterie.Host.Tests;

/// <summary>Tests names and paths that were written for a shell or a template, which a node would take literally.</summary>
public sealed class LiteralSettingsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-literal-").FullName;
    private readonly List<string> _problems = [];
    private StartTargets _targets = null!;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("DataDirectory", "~/data", "home directory")]
    [InlineData("DataDirectory", "$HOME/data", "variable")]
    [InlineData("DataDirectory", "/mnt/disk-${N}/data", "variable")]
    [InlineData("DataDirectory", "%APPDATA%/data", "variable")]
    [InlineData("DataDirectory", "\"/var/lib/coterie\"", "quotes")]
    [InlineData("DataDirectory", "file:///var/lib/coterie", "URL")]
    [InlineData("ClusterName", "'shop'", "quotes")]
    [InlineData("Datacenter", "{{ region }}", "variable")]
    [InlineData("Datacenter", "east\u200B", "invisible")]
    [InlineData("Rack", "$(ZONE)", "variable")]
    [InlineData("Backup:To", "/mnt/$ENV/backups", "variable")]
    public void A_new_node_refuses_what_was_not_meant_literally(string key, string value, string reason)
    {
        Assert.Null(Read((key, value)));
        Assert.Matches($"^environment variable COTERIE__.*: {key} .*{reason}", Assert.Single(_problems));
    }

    [Theory]
    [InlineData("DataDirectory", "/mnt/PROGRA~1/feature%2Fa%2Fb/c$/data")]
    [InlineData("ClusterName", "Ann's #1 shop, 100% (US$)")]
    [InlineData("ClusterName", "~shop")]
    [InlineData("Backup:To", "s3://bucket/prefix")]
    public void Other_unusual_values_are_accepted(string key, string value)
    {
        Assert.NotNull(Read((key, value)));
        Assert.Empty(_targets.Remarks);
    }

    [Fact]
    public void A_folder_that_really_has_such_a_name_is_accepted()
    {
        Directory.CreateDirectory(Path.Combine(_root, "$work"));
        Assert.NotNull(Read(("DataDirectory", Path.Combine(_root, "$work", "data"))));
        Assert.Empty(_targets.Remarks);
    }

    [Theory]
    [InlineData("store")]
    [InlineData("node2/store")]
    public void A_machine_that_already_runs_with_the_mistake_only_warns_also_for_its_new_nodes(string store)
    {
        Directory.CreateDirectory(Path.Combine(_root, store));
        Assert.NotNull(Read(number: 3, ("Datacenter", "${DC}"), ("Nodes", "3")));
        Assert.Contains("Datacenter '${DC}'", Assert.Single(_targets.Remarks), StringComparison.Ordinal);
        Assert.Empty(_targets.Doubts);
    }

    [Fact]
    public void A_joining_node_may_repeat_the_names_of_its_cluster_but_not_a_wrong_directory()
    {
        Assert.NotNull(Read(("ClusterName", "'shop'"), ("Join", "127.0.0.2:7000")));
        Assert.Single(_targets.Remarks);
        Assert.Null(Read(("DataDirectory", "~/data"), ("Join", "127.0.0.2:7000")));
    }

    [Fact]
    public void A_new_node_refuses_a_relative_data_directory()
    {
        Assert.Null(Read(("DataDirectory", "data")));
        Assert.Contains(Path.GetFullPath("data"), Assert.Single(_problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_data_in_a_relative_directory_gets_a_warning_with_the_full_path()
    {
        Directory.CreateDirectory(Path.Combine(_root, "store"));
        Assert.NotNull(Read(("DataDirectory", Path.GetRelativePath(".", _root))));
        Assert.Contains($"Here it means {_root}", Assert.Single(_targets.Remarks), StringComparison.Ordinal);
        Assert.Empty(_targets.Doubts);
    }

    private HostOptions? Read(params (string Key, string Value)[] settings) => Read(number: 1, settings);

    private HostOptions? Read(int number, params (string Key, string Value)[] settings)
    {
        (string, string)[] usual =
        [
            ("ClusterName", "shop"), ("DataDirectory", _root), ("Cql:Address", "127.0.0.1:9042"), ("Peer:Address", "127.0.0.1:7000"),
            ("Admin:Address", "127.0.0.1:9180"), ("InitialNodes", "127.0.0.1:7000"),
        ];
        var variables = new Hashtable();
        foreach (var (key, value) in usual.Concat(settings))
        {
            variables[$"COTERIE__{key.Replace(":", "__", StringComparison.Ordinal)}"] = value;
        }

        return HostOptionsReader.ReadNode(number, file: null, variables, [], _problems, out _targets);
    }
}
