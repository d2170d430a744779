using Coterie.Clients;

await using var db = new CoterieClient("Contact Points=127.0.0.1");
var (id, v) = (1, "tea");

var write = new RequestOptions { Consistency = Consistency.Quorum };
await db.ExecuteAsync($"INSERT INTO app.cart (id, v) VALUES ({id}, {v})", write);

var read = new RequestOptions { Consistency = Consistency.Quorum };
var found = await db.QueryAsync<string>($"SELECT v FROM app.cart WHERE id = {id}", read).ToListAsync();
