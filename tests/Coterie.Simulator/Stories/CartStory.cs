using Coterie.Model.Consistency;
using Coterie.Simulator.Cluster;
using Coterie.Tools.Lab;

namespace Coterie.Simulator.Stories;

/// <summary>Chapter 5. The lab's <see cref="CartExperiment"/> on simulated nodes. Each method has finished when it returns.</summary>
public sealed class CartStory : ICartCluster
{
    private readonly StoryCluster _story = new(3);

    private SimulatedNode Laptop => _story.Nodes[0];

    private SimulatedNode Phone => _story.Nodes[^1];

    public static Task<CartReport> RecordAsync()
    {
        var cart = new CartStory();
        return new CartExperiment(cart, 3, StoryCluster.NameOf(cart.Laptop), StoryCluster.NameOf(cart.Phone), static _ => { }).RunAsync();
    }

    public Task<IReadOnlyList<byte[][]>> AskAsync(CartDevice device, string statement, ConsistencyLevel level) =>
        Task.FromResult(_story.Ask(device == CartDevice.Laptop ? Laptop : Phone, statement, level));

    public Task SplitAsync() => Do(() => _story.CutOff(Phone));

    public Task HealAsync() => Do(_story.Heal);

    public Task PauseAsync() => Do(() => _story.Simulation.RunFor(TimeSpan.FromSeconds(1)));

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }
}
