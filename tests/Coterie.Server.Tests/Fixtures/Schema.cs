using Coterie.Protocol;
namespace Coterie.Server.Tests.Fixtures;

internal static class Schema
{
    public const string Keyspace = "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";

    public const string Table = "CREATE TABLE IF NOT EXISTS k.t (id int PRIMARY KEY, v text)";

    public const string Wide = "CREATE TABLE IF NOT EXISTS k.w (p int, c int, s text static, v text, PRIMARY KEY (p, c))";

    /// <param name="consistency"><c>eventual</c> or <c>global</c>.</param>
    public static string KeyspaceOf(int copies, string consistency = "eventual") =>
        $"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}} AND consistency = '{consistency}'";

    public static async Task CreateAsync(TestClient client)
    {
        foreach (var statement in new[] { Keyspace, Table, Wide })
        {
            var answer = await client.QueryAsync(statement);
            Assert.NotEqual(Opcode.Error, answer.Opcode);
        }
    }
}
