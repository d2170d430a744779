var builder = DistributedApplication.CreateBuilder(args);

var db = builder.AddCoterie("db")
    .WithNodes(3)
    .WithDataDirectory(".coterie/db")
    .WithInitScript("schema.cql");

// Your projects get the connection string, and start when the cluster is healthy:
// builder.AddProject<Projects.Api>("api").WithReference(db).WaitFor(db);

builder.Build().Run();
