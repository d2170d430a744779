using System.Net;
using System.Text;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Access;

/// <summary>Tests <c>coterie access-key</c> and how the keys' secrets are stored.</summary>
public sealed class AccessKeyTests : IDisposable
{
    private const string Done = SigningClient.Done;
    private const string Unknown = "400 UnrecognizedClientException";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Managing_keys_requires_permission_to_alter_their_role()
    {
        await using var cluster = await SignedCluster.StartAsync(1, _directory.Path);
        var (ann, ben) = (await cluster.NewRoleAsync("ann"), await cluster.NewRoleAsync("ben"));
        Assert.Equal(Done, await cluster.ClientOf(await cluster.KeysAsAsync("ann", "create", "ann")).OutcomeAsync("ListTables"));
        AssertRefused("ann has no ALTER permission on <role ben>", await cluster.KeysAsAsync("ann", "create", "ben"));
        AssertRefused("ann has no ALTER permission on <role ben>", await cluster.KeysAsAsync("ann", "revoke", ben.KeyId));
        var listed = (await cluster.KeysAsAsync("ann", "list")).Output;
        Assert.Equal([true, false, false], new[] { ann.KeyId, ann.Secret, ben.KeyId }.Select(text => listed.Contains(text, StringComparison.Ordinal)));

        using var wrong = new StringContent("""{"role": "root", "secret": "guessed"}""", Encoding.UTF8, "application/json");
        Assert.Equal(HttpStatusCode.Forbidden, (await ann.Http.PostAsync($"http://{cluster.Dev.Admin(1)}/access-keys/create", wrong)).StatusCode);
        AssertRefused("this requires a role's name and password", await CoterieCommand.RunAsync("access-key", "list", "--contact", cluster.Dev.Admin(1).ToString()));
        AssertRefused("there is no role eve", await cluster.KeysAsync("create", "eve"));

        await cluster.CqlAsync("GRANT ALTER ON ROLE ben TO ann");
        Assert.Equal(Done, await ben.OutcomeAsync("ListTables"));
        Assert.Equal(0, (await cluster.KeysAsAsync("ann", "revoke", ben.KeyId)).ExitCode);
        Assert.Equal(Unknown, await ben.OutcomeAsync("ListTables"));
        AssertRefused("there is no access key", await cluster.KeysAsync("revoke", ben.KeyId));
    }

    [Fact]
    public async Task A_key_works_on_every_node_no_file_has_its_secret_and_revoking_names_unreached_nodes()
    {
        await using var cluster = await SignedCluster.StartAsync(3, _directory.Path);
        var app = await cluster.NewRoleAsync("app");
        var second = cluster.ClientOf(await cluster.KeysAsync("create", "app"));
        foreach (var node in new[] { 1, 2, 3 })
        {
            Assert.Equal(Done, await (app with { Endpoint = cluster.Endpoint(node) }).OutcomeAsync("ListTables"));
        }

        Assert.Equal(Unknown, await (app with { KeyId = app.Secret, Secret = app.KeyId }).OutcomeAsync("ListTables"));
        var backups = Directory.CreateDirectory(_directory["backups"]).FullName;
        var backup = await CoterieCommand.RunAsync(["backup", "--contact", cluster.Dev.Admin(1).ToString(), "--user", "root", "--to", backups], $"{cluster.Password}\n", []);
        Assert.True(backup.ExitCode == 0, backup.ToString());

        Signals.Send(cluster.Dev.ProcessId(3), PosixSignalNumber.Kill);
        await cluster.Dev.Supervisor.LineAsync("its log: ");
        var revoked = await cluster.KeysAsync("revoke", app.KeyId);
        Assert.True(revoked.ExitCode == 0, revoked.ToString());
        Assert.Contains(cluster.Dev.Cql(3).Address.ToString(), revoked.Error, StringComparison.Ordinal);
        foreach (var node in new[] { 1, 2 })
        {
            Assert.Equal(Unknown, await (app with { Endpoint = cluster.Endpoint(node) }).OutcomeAsync("ListTables"));
            Assert.Equal(Done, await (second with { Endpoint = cluster.Endpoint(node) }).OutcomeAsync("ListTables"));
        }

        // Without a majority, a node cannot know that a key or a role does not exist.
        Signals.Send(cluster.Dev.ProcessId(2), PosixSignalNumber.Kill);
        await Until.TrueAsync("an unknown key gets 503", async () => await app.OutcomeAsync("ListTables") == "503 ServiceUnavailable");
        Assert.Equal(Done, await second.OutcomeAsync("ListTables"));
        Assert.Contains("may have missed changes", (await cluster.KeysAsync("create", "eve")).Error, StringComparison.Ordinal);

        await StopAsync(cluster);
        var sealing = (await File.ReadAllTextAsync(_directory["key-file"])).Trim();
        var withId = FilesWith(MiddleOf(app.KeyId));
        Assert.Contains("audit", withId);
        Assert.Contains(withId, static file => file.StartsWith("node2/store/", StringComparison.Ordinal));
        Assert.Contains(withId, static file => file.StartsWith("backups/", StringComparison.Ordinal));
        Assert.Empty(FilesWith(MiddleOf(app.Secret)));
        Assert.Empty(FilesWith(Convert.FromHexString(sealing)));
        Assert.Equal(["key-file"], FilesWith(Encoding.UTF8.GetBytes(sealing)));
    }

    [Fact]
    [Long]
    public async Task Keys_outlast_a_restart_but_not_another_key_file()
    {
        string id;
        await using (var cluster = await SignedCluster.StartAsync(1, _directory.Path))
        {
            id = cluster.Root.KeyId;
            await StopAsync(cluster);
        }

        await using (var cluster = await SignedCluster.StartAsync(1, _directory.Path))
        {
            Assert.Equal((id, Done), (cluster.Root.KeyId, await cluster.Root.OutcomeAsync("ListTables")));
            await StopAsync(cluster);
        }

        AssertRefused("already exists", await CoterieCommand.RunAsync("access-key", "key-file", _directory["key-file"]));
        File.Delete(_directory["key-file"]);
        Assert.Equal(0, (await CoterieCommand.RunAsync("access-key", "key-file", _directory["key-file"])).ExitCode);
        await using var other = await SignedCluster.StartAsync(1, _directory.Path);
        AssertRefused("DynamoDb:KeyFile is not the one", await other.KeysAsync("create", "root"));
        Assert.Contains("sealed with another DynamoDb:KeyFile", (await other.KeysAsync("list")).Output, StringComparison.Ordinal);
        await Until.TrueAsync("the log names the key file", () => File.ReadAllText(_directory["node1/coterie.log"]).Contains("so it cannot check signatures", StringComparison.Ordinal));
        Assert.Equal(0, (await other.KeysAsync("revoke", id)).ExitCode);
        Assert.Equal(Done, await other.ClientOf(await other.KeysAsync("create", "root")).OutcomeAsync("ListTables"));
    }

    /// <summary>The store's compression may replace the start or end of a random string, but leaves its middle intact.</summary>
    private static byte[] MiddleOf(string text) => Encoding.UTF8.GetBytes(text[7..^4]);

    private static void AssertRefused(string reason, CommandResult result)
    {
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, result.ExitCode);
    }

    private static async Task StopAsync(SignedCluster cluster)
    {
        cluster.Dev.Supervisor.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await cluster.Dev.Supervisor.ExitAsync());
    }

    private List<string> FilesWith(byte[] bytes) =>
    [
        .. Directory.EnumerateFiles(_directory.Path, "*", SearchOption.AllDirectories)
            .Where(file => File.ReadAllBytes(file).AsSpan().IndexOf(bytes) >= 0)
            .Select(file => Path.GetRelativePath(_directory.Path, file)),
    ];
}
