using Aspire.Hosting.ApplicationModel;
using Coterie.AspireHosting;
using Coterie.AspireHosting.Health;
using Coterie.AspireHosting.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Aspire.Hosting;

/// <summary>Extension methods that add a Coterie cluster to an app host and configure it.</summary>
public static class CoterieBuilderExtensions
{
    private const int NodesByDefault = 3;

    /// <summary>The maximum node count. It is low because all nodes share the memory and the open-file limit of one process.</summary>
    private const int NodesMax = 16;

    /// <summary>
    /// Adds a three-node cluster with health checks and a link to its console. The nodes run in the app host's process on free loopback
    /// addresses, and their data is deleted when it exits.
    /// </summary>
    /// <remarks>Publishing deploys no nodes. The connection string is then the secret parameter <c>NAME-connection-string</c>, for a cluster that you run yourself.</remarks>
    /// <example>
    /// <code>
    /// var db = builder.AddCoterie("db").WithNodes(3);
    /// builder.AddDotnetProject("api", "../Api/Api.csproj").WithReference(db).WaitFor(db);
    /// </code>
    /// </example>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource and its connection string. Nodes are named <c>NAME-node1</c> and so on.</param>
    /// <returns>The cluster.</returns>
    public static IResourceBuilder<CoterieResource> AddCoterie(this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            return builder.AddResource(new CoterieResource(name) { PublishedConnectionString = builder.AddParameter($"{name}-connection-string", secret: true).Resource });
        }

        var resource = new CoterieResource(name);
        var cluster = builder.AddResource(resource)
            .WithInitialState(new CustomResourceSnapshot { ResourceType = "Coterie", State = KnownResourceStates.NotStarted, Properties = [] })
            .WithIconName("DatabaseMultiple")
            .WithHealthCheck(ClusterHealth.KeyOf(resource))
            .OnInitializeResource(static (resource, initialize, _) =>
            {
                ClusterRunner.Of(resource, initialize.Services).Begin();
                return Task.CompletedTask;
            });

        builder.Services.AddKeyedSingleton(resource, (services, _) => ActivatorUtilities.CreateInstance<ClusterRunner>(services, resource));
        builder.Services.AddSingleton<IHostedService>(services => ClusterRunner.Of(resource, services));

        // Deferred until the application is built, because WithNodes may still change the list of nodes.
        builder.Services.Configure<HealthCheckServiceOptions>(options =>
        {
            foreach (var one in resource.Nodes.Prepend<IResource>(resource))
            {
                options.Registrations.Add(new HealthCheckRegistration(ClusterHealth.KeyOf(one), services => ClusterRunner.Of(resource, services).Health.CheckOf(one), null, null));
            }
        });
        return cluster.WithNodes(NodesByDefault);
    }

    /// <summary>Sets how many nodes the cluster has.</summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="count">From 1 to 16.</param>
    /// <returns>The cluster.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The count is below 1 or above 16.</exception>
    public static IResourceBuilder<CoterieResource> WithNodes(this IResourceBuilder<CoterieResource> builder, int count)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (count is < 1 or > NodesMax)
        {
            throw new ArgumentOutOfRangeException(nameof(count), count, $"The cluster '{builder.Resource.Name}' can have from 1 to {NodesMax} nodes.");
        }

        var (application, nodes) = (builder.ApplicationBuilder, builder.Resource.Nodes);
        while (nodes.Count > count)
        {
            application.Resources.Remove(nodes[^1]);
            nodes.RemoveAt(nodes.Count - 1);
        }

        while (nodes.Count < count && application.ExecutionContext.IsRunMode)
        {
            var node = new NodeResource(builder.Resource, nodes.Count);
            application.AddResource(node)
                .WithInitialState(new CustomResourceSnapshot { ResourceType = "Coterie node", State = KnownResourceStates.NotStarted, Properties = [] })
                .WithIconName("Database")
                .WithParentRelationship(builder.Resource)
                .WithHealthCheck(ClusterHealth.KeyOf(node))
                .WithNodeCommands();
            nodes.Add(node);
        }

        return builder;
    }

    /// <summary>Keeps the data between runs of the app host. The directory then belongs to a cluster of this name and this number of nodes.</summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="path">A directory, created if missing. A relative path is resolved from the app host's project.</param>
    /// <returns>The cluster.</returns>
    public static IResourceBuilder<CoterieResource> WithDataDirectory(this IResourceBuilder<CoterieResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        builder.Resource.DataDirectory = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
        return builder;
    }

    /// <summary>
    /// Runs a file of CQL statements at QUORUM before the cluster counts as healthy. It runs at every start of the app host, so with <see cref="WithDataDirectory"/> it
    /// needs <c>IF NOT EXISTS</c>. Several files run in the order in which they were added. If a statement fails, the cluster fails to start.
    /// </summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="path">The file. A relative path is resolved from the app host's project.</param>
    /// <returns>The cluster.</returns>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    public static IResourceBuilder<CoterieResource> WithInitScript(this IResourceBuilder<CoterieResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        var file = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
        if (!File.Exists(file))
        {
            throw new FileNotFoundException($"The script for the cluster '{builder.Resource.Name}' is not there: {file}", file);
        }

        builder.Resource.InitScripts.Add(file);
        return builder;
    }
}
