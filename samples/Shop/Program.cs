using Coterie.Testing;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

// Without a connection string, three nodes run inside this process, and their data ends with it.
await using var cluster = builder.Configuration.GetConnectionString("shop") is null ? await CoterieCluster.StartAsync(3) : null;
builder.Configuration["ConnectionStrings:shop"] ??= cluster!.ConnectionString;

await using var app = await ShopApplication.BuildAsync(builder);
await app.RunAsync();
