using System.Net;
using System.Text.Json.Nodes;

namespace Coterie.AspireHosting.Tests;

public sealed class ModelTests
{
    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(17)]
    public void A_number_of_nodes_out_of_range_is_refused(int count)
    {
        var refusal = Assert.Throws<ArgumentOutOfRangeException>(() => TestApplication.Builder().AddCoterie("db").WithNodes(count));
        Assert.StartsWith("The cluster 'db' can have from 1 to 16 nodes.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_call_of_WithNodes_wins()
    {
        var builder = TestApplication.Builder();
        builder.AddCoterie("db").WithNodes(16).WithNodes(1).WithNodes(2);
        Assert.Equal(["db", "db-node1", "db-node2"], builder.Resources.Select(static resource => resource.Name));
    }

    [Fact]
    public void Relative_paths_begin_at_the_app_host()
    {
        var builder = TestApplication.Builder();
        var db = builder.AddCoterie("db").WithDataDirectory("data");
        Assert.Equal(Path.Combine(builder.AppHostDirectory, "data"), db.Resource.DataDirectory);
        Assert.Equal(Path.Combine(builder.AppHostDirectory, "missing.cql"), Assert.Throws<FileNotFoundException>(() => db.WithInitScript("missing.cql")).FileName);
        Assert.Throws<ArgumentException>(() => db.WithDataDirectory(" "));
    }

    [Theory]
    [InlineData("127.1.1.1:9042 127.1.1.2:9042", "Contact Points=127.1.1.1,127.1.1.2;Port=9042")]
    [InlineData("127.0.0.1:9100 127.0.0.1:9101", "Contact Points=127.0.0.1;Port=9100")]
    public void The_connection_string_names_the_nodes_that_have_its_port(string nodes, string expected) =>
        Assert.Equal(expected, LocalConnectionString.Of([.. nodes.Split(' ').Select(IPEndPoint.Parse)]));

    [Fact]
    public async Task Publishing_asks_for_a_connection_string_and_deploys_no_node()
    {
        using var folder = new TestFolder();
        var builder = TestApplication.Builder("--publisher", "manifest", "--output-path", folder.PathOf("manifest.json"));
        var db = builder.AddCoterie("db").WithNodes(5).WithDataDirectory(folder.PathOf("data"));
        builder.AddExecutable("app", "app", ".").WithReference(db).WaitFor(db);
        await builder.Build().RunAsync().WaitAsync(TimeSpan.FromMinutes(1));

        var resources = JsonNode.Parse(await File.ReadAllTextAsync(folder.PathOf("manifest.json")))!["resources"]!.AsObject();
        Assert.Equal(["app", "db", "db-connection-string"], resources.Select(static resource => resource.Key).Order(StringComparer.Ordinal));
        Assert.Equal("{db.connectionString}", (string?)resources["app"]!["env"]!["ConnectionStrings__db"]);
        Assert.Equal("{db-connection-string.value}", (string?)resources["db"]!["connectionString"]);
        Assert.True((bool?)resources["db-connection-string"]!["inputs"]!["value"]!["secret"]);
        Assert.False(Directory.Exists(folder.PathOf("data")));
    }
}
