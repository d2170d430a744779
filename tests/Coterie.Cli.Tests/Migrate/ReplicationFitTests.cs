using Coterie.Cli.Migrate.Schema;

namespace Coterie.Cli.Tests.Migrate;

public sealed class ReplicationFitTests
{
    private static readonly Dictionary<string, int> None = [];

    [Theory]
    [InlineData("SimpleStrategy replication_factor=3", "dc1=3", "dc1=3")]
    [InlineData("SimpleStrategy replication_factor=3", "dc1=1", "dc1=1")]
    [InlineData("NetworkTopologyStrategy east=2 west=3", "dc1=5", "dc1=3")]
    [InlineData("NetworkTopologyStrategy east=3/1", "dc1=5", "dc1=3")]
    [InlineData("NetworkTopologyStrategy east=2 west=3", "east=3 west=3 north=3", "east=2 west=3")]
    [InlineData("NetworkTopologyStrategy replication_factor=2", "east=3 west=3", "east=2 west=2")]
    public void Replication_is_fitted_to_the_data_centres_of_the_target(string source, string target, string expected) =>
        Assert.Equal(expected, Fitted(source, target, None));

    [Theory]
    [InlineData("SimpleStrategy replication_factor=3")]
    [InlineData("NetworkTopologyStrategy north=3")]
    public void An_ambiguous_mapping_requires_the_replication_option(string source) =>
        Assert.Contains("--replication east:3", Assert.Throws<FormatException>(() => Fitted(source, "east=3 west=3", None)).Message, StringComparison.Ordinal);

    [Fact]
    public void Explicit_replication_wins_and_must_name_existing_data_centres()
    {
        Assert.Equal("west=2", Fitted("SimpleStrategy replication_factor=3", "east=3 west=3", new() { ["west"] = 2 }));
        Assert.Throws<FormatException>(() => Fitted("SimpleStrategy replication_factor=3", "east=3", new() { ["west"] = 2 }));
    }

    private static string Fitted(string source, string target, Dictionary<string, int> chosen)
    {
        var words = source.Split(' ');
        var replication = words.Skip(1).Select(static word => word.Split('='))
            .Append(["class", "org.apache.cassandra.locator." + words[0]])
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
        var datacenters = target.Split(' ').Select(static word => word.Split('='))
            .ToDictionary(static pair => pair[0], static pair => int.Parse(pair[1], System.Globalization.CultureInfo.InvariantCulture));
        var fitted = new ReplicationFit(datacenters, chosen).Of(new KeyspaceDefinition("k", replication, true));
        return string.Join(' ', fitted.Where(static pair => pair.Key != "class").Select(static pair => $"{pair.Key}={pair.Value}"));
    }
}
