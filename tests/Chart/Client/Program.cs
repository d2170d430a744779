// Writes and reads at QUORUM until it is stopped. After each round it reads the whole table, and prints the totals since its start.
using Coterie.Clients;

const int WritesPerRound = 50;

await using var db = new CoterieClient(new CoterieClientOptions
{
    ContactPoints = { args[0] },
    Username = "root",
    Password = await File.ReadAllTextAsync("/auth/password"),
    RootCertificate = "/tls/ca.crt",
    Consistency = Consistency.Quorum,
});
await db.ExecuteAsync($$"""CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}""");
await db.ExecuteAsync($"CREATE TABLE shop.orders (id int PRIMARY KEY)");

var (acknowledged, missing) = (new HashSet<int>(), new HashSet<int>());
var failed = 0;
using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(40));
for (var id = 1; await pace.WaitForNextTickAsync(); id++)
{
    try
    {
        await db.ExecuteAsync($"INSERT INTO shop.orders (id) VALUES ({id})");
        acknowledged.Add(id);
        if (await db.QueryFirstOrDefaultAsync<int>($"SELECT id FROM shop.orders WHERE id = {id}") != id)
        {
            missing.Add(id);
        }

        if (id % WritesPerRound == 0)
        {
            missing.UnionWith(acknowledged.Except(await db.QueryAsync<int>($"SELECT id FROM shop.orders").ToListAsync()));
            Console.WriteLine($"acknowledged {acknowledged.Count} failed {failed} missing {missing.Count}");
        }
    }
    catch (CoterieException e)
    {
        failed++;
        Console.WriteLine($"request {id} failed: {e.Message}");
    }
}
