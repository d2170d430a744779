var builder = DistributedApplication.CreateBuilder(args);

var db = builder.AddCoterie("db")
    .WithNodes(3)
    .WithDataDirectory(".coterie/db")
    .WithInitScript("schema.cql");

// Your projects get the connection string, and start when the cluster is healthy. The call is in Aspire.Hosting.Dotnet.
// builder.AddDotnetProject("api", "../Api/Api.csproj").WithReference(db).WaitFor(db);

builder.Build().Run();
