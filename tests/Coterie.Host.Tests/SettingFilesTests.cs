using System.Collections;
using Coterie.Host.Configuration;

namespace Coterie.Host.Tests;

/// <summary>Tests the settings that a platform provides as files.</summary>
public sealed class SettingFilesTests : IDisposable
{
    private static readonly string[] Node =
    [
        "--ClusterName=test", "--DataDirectory=/data", "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000",
        "--Admin:Address=127.0.0.1:9180", "--InitialNodes=127.0.0.1:7000", "--Rack=given",
    ];

    private readonly string _file = Path.GetTempFileName();
    private readonly List<string> _problems = [];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("east-1\n", "east-1")]
    [InlineData("", "given")]
    [InlineData("a\0b", null)]
    public void The_rack_file_overrides_the_rack_unless_it_is_empty(string content, string? rack)
    {
        File.WriteAllText(_file, content);
        Assert.Equal(rack, Read($"--RackFile={_file}")?.Rack);
    }

    [Theory]
    [InlineData("--RackFile=missing", "cannot be read")]
    [InlineData("--Authentication:FirstRoleName=root", "needs Authentication:FirstRoleFile")]
    public void A_missing_file_is_an_error(string setting, string problem)
    {
        Assert.Null(Read(setting));
        Assert.Contains(problem, Assert.Single(_problems), StringComparison.Ordinal);
    }

    private HostOptions? Read(string setting) => HostOptionsReader.Read(null, new Hashtable(), [.. Node, setting], _problems, out _);
}
