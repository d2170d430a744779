using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Coterie.AspireHosting.Running;

namespace Coterie.AspireHosting;

/// <summary>A node's dashboard buttons. The buttons use Aspire's built-in command names, so that Aspire's tools recognize them.</summary>
internal static class NodeCommands
{
    public static IResourceBuilder<NodeResource> WithNodeCommands(this IResourceBuilder<NodeResource> builder) => builder
        .With(KnownResourceCommands.StartCommand, "Start", "Play", IsEnded, static (node, cancellationToken) => node.StartAsync(cancellationToken))
        .With(KnownResourceCommands.StopCommand, "Stop", "Stop", IsRunning, static (node, _) => node.StopAsync())
        .With(KnownResourceCommands.RestartCommand, "Restart", "ArrowCounterclockwise", IsRunning, static async (node, cancellationToken) =>
        {
            await node.StopAsync();
            await node.StartAsync(cancellationToken);
        });

    private static bool IsRunning(string? state) => state == KnownResourceStates.Running;

    private static bool IsEnded(string? state) => KnownResourceStates.TerminalStates.Contains(state);

    private static IResourceBuilder<NodeResource> With(
        this IResourceBuilder<NodeResource> builder, string name, string label, string icon, Func<string?, bool> isOffered, Func<NodeRunner, CancellationToken, Task> change) =>
        builder.WithCommand(
            name,
            label,
            async context =>
            {
                try
                {
                    await ClusterRunner.Of(builder.Resource.Cluster, context.Services).ChangeAsync(builder.Resource, change, context.CancellationToken);
                    return CommandResults.Success();
                }
                catch (Exception e) when (e is InvalidOperationException or IOException)
                {
                    return CommandResults.Failure(e.Message);
                }
            },
            new CommandOptions
            {
                IconName = icon,
                IconVariant = IconVariant.Filled,
                IsHighlighted = name != KnownResourceCommands.RestartCommand,
                UpdateState = context => isOffered(context.ResourceSnapshot.State?.Text) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
            });
}
