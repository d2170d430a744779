using System.Collections;
using System.Net;
using Coterie.Host.Configuration;

namespace Coterie.Host.Tests;

/// <summary>Tests whether a running node knows that its configuration, as it is now, would form a cluster on its machine alone.</summary>
public sealed class FoundingCheckTests : IDisposable
{
    private const string Alone = """ "InitialNodes": ["n1:7000"] """;
    private const string Joining = """ "Join": ["n1:7000", "n2:7000"] """;

    private readonly string _root = Directory.CreateTempSubdirectory("coterie-founding-").FullName;

    private string ConfigFile => Path.Combine(_root, "coterie.json");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(Alone, true)]
    [InlineData(Joining, false)]
    [InlineData(""" "Join": ["n1:7000"] """, false)]
    [InlineData(""" "InitialNodes": ["n1:7000", "n2:7000"] """, false)]
    [InlineData(""" "InitialNodes": ["127.0.0.1:7000"] """, true)]
    [InlineData(Alone + "," + Joining, false)]
    [InlineData(Alone + """, "Join": ["n1:7000"] """, true)]
    [InlineData(Alone + """, "Join": ["n1:7001"], "Nodes": 2 """, true)]
    public async Task A_machine_forms_a_cluster_alone_if_it_may_form_one_and_lists_no_other(string lists, bool expected) =>
        Assert.Equal(expected, await Start(lists).WouldFormAloneAsync());

    [Fact]
    public async Task A_later_node_answers_for_its_machine() =>
        Assert.True(await Start(Alone + """, "Nodes": 2 """, number: 2).WouldFormAloneAsync());

    [Theory]
    [InlineData(Alone, Joining, false)]
    [InlineData(Joining, Alone, true)]
    [InlineData(Alone, "\"Join\": [", true)]
    [InlineData(Alone, "\"Jion\": [\"n2:7000\"]", true)]
    [InlineData(Alone, null, true)]
    [InlineData(Joining, null, false)]
    public async Task A_changed_file_counts_without_a_restart_if_its_lists_are_valid(string atStart, string? now, bool expected)
    {
        var options = Start(atStart);
        File.Delete(ConfigFile);
        if (now is not null)
        {
            File.WriteAllText(ConfigFile, $"{{ {now} }}");
        }

        Assert.Equal(expected, await options.WouldFormAloneAsync());
    }

    [Fact]
    public async Task The_command_line_still_overrides_a_changed_file()
    {
        var options = Start(Alone, number: 1, "--InitialNodes:0=n1:7000");
        File.WriteAllText(ConfigFile, """{ "Join": ["n1:7000"] }""");
        Assert.True(await options.WouldFormAloneAsync());
    }

    /// <summary>Kubernetes updates a mounted ConfigMap by replacing a link to its folder. That lets a chart of one replica grow.</summary>
    [Fact]
    public async Task A_file_that_is_replaced_behind_links_counts()
    {
        var link = Path.Combine(_root, "..data");
        Directory.CreateSymbolicLink(link, Directory.CreateDirectory(Path.Combine(_root, "first")).Name);
        File.CreateSymbolicLink(ConfigFile, "..data/coterie.json");
        var options = Start(Alone);
        Assert.True(await options.WouldFormAloneAsync());

        Directory.Delete(link);
        Directory.CreateSymbolicLink(link, Directory.CreateDirectory(Path.Combine(_root, "second")).Name);
        File.WriteAllText(ConfigFile, $"{{ {Joining} }}");
        Assert.False(await options.WouldFormAloneAsync());
    }

    private HostOptions Start(string lists, int number = 1, params string[] more)
    {
        File.WriteAllText(ConfigFile, $"{{ {lists} }}");
        string[] settings =
        [
            "--ClusterName=test", $"--DataDirectory={_root}/data", "--Cql:Address=n1:9042", "--Peer:Address=n1:7000",
            "--Admin:Address=127.0.0.1:9180", .. more,
        ];
        var problems = new List<string>();
        var options = HostOptionsReader.ReadNode(
            number, ConfigFile, new Hashtable(), settings, problems, out _, static host => [IPAddress.Parse($"127.0.0.{host[^1]}")]);
        Assert.Empty(problems);
        return options!;
    }
}
