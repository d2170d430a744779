using Coterie.Cli.Migrate.Schema;

namespace Coterie.Cli.Tests.Migrate;

public sealed class ReplicationFitTests
{
    private static readonly Dictionary<string, int> None = [];

    [Theory]
    [InlineData("SimpleStrategy replication_factor=3", "dc1=3", "dc1=3")]
    [InlineData("SimpleStrategy replication_factor=3", "dc1=1", "dc1=1+")]
    [InlineData("SimpleStrategy replication_factor=1", "dc1=1", "dc1=1")]
    [InlineData("NetworkTopologyStrategy east=5 west=5", "east=2 west=4", "east=2+ west=4")]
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

    [Theory]
    [InlineData("east", "east", "1+")]
    [InlineData("west", "east", "1")]
    [InlineData("east", "north", "1+")]
    public void A_factor_that_nobody_chose_stays_provisional_unless_the_option_gives_it(string provisional, string target, string expected)
    {
        var replication = new Dictionary<string, string> { ["class"] = "NetworkTopologyStrategy", ["east"] = "1", ["west"] = "1" };
        var keyspace = new KeyspaceDefinition("k", replication, true) { Provisional = [provisional] };
        Dictionary<string, int> nodes = new() { [target] = 3 }, option = new() { [target] = 1 };
        Assert.Equal(expected, new ReplicationFit(nodes, None).Of(keyspace)[target]);
        Assert.Equal("1", new ReplicationFit(nodes, option).Of(keyspace)[target]);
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
