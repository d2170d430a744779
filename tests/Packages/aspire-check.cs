// Replaces the last line of samples/Aspire/AppHost.cs. Waits for the cluster, fetches its console, and reads the init script's row with the shell at args[0].
await using var application = builder.Build();
await application.StartAsync();
var ready = await application.ResourceNotifications.WaitForResourceHealthyAsync("db", WaitBehavior.StopOnResourceUnavailable);
using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
await http.GetStringAsync(ready.Snapshot.Urls.Single().Url);
var parts = new System.Data.Common.DbConnectionStringBuilder { ConnectionString = await db.Resource.ConnectionStringExpression.GetValueAsync(default) };
var contact = $"{((string)parts["Contact Points"]).Split(',')[^1]}:{parts["Port"]}";
using var shell = System.Diagnostics.Process.Start(args[0], ["cql", "--contact", contact, "--consistency", "QUORUM", "-e", "SELECT item FROM shop.cart"]);
await shell.WaitForExitAsync();
await application.StopAsync();
