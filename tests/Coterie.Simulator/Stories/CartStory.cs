using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Simulator.Cluster;
using Coterie.Tools.Lab;

namespace Coterie.Simulator.Stories;

/// <summary>Chapter 5. The lab's <see cref="CartExperiment"/> on simulated nodes. Each method has finished when it returns.</summary>
public sealed class CartStory : ICartCluster
{
    private readonly StoryCluster _story = new(3);
    private readonly List<CartMoment> _moments = [];

    private SimulatedNode Laptop => _story.Nodes[0];

    private SimulatedNode Phone => _story.Nodes[^1];

    public static async Task<CartRun> RecordAsync()
    {
        var cart = new CartStory();
        var experiment = new CartExperiment(cart, 3, StoryCluster.NameOf(cart.Laptop), StoryCluster.NameOf(cart.Phone), static _ => { });
        var report = await experiment.RunAsync();
        return new CartRun(report.Steps, cart._moments, report.Lost!);
    }

    public Task<IReadOnlyList<byte[][]>> AskAsync(CartDevice device, string statement, ConsistencyLevel level) =>
        Task.FromResult(_story.Ask(device == CartDevice.Laptop ? Laptop : Phone, statement, level));

    public Task SplitAsync() => Do(() => _story.CutOff(Phone));

    public Task HealAsync() => Do(_story.Heal);

    /// <summary>The experiment pauses after each step. A minute passes, so that the player can show times without seconds.</summary>
    public Task PauseAsync() => Do(() =>
    {
        var now = _story.Ask(Laptop, "SELECT toTimestamp(now()) FROM system.local", ConsistencyLevel.One)[0][0];
        _moments.Add(new CartMoment(BinaryPrimitives.ReadInt64BigEndian(now), Lines(Laptop), Lines(Phone)));
        _story.Simulation.RunFor(TimeSpan.FromMinutes(1));
    });

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private TaggedItem[] Lines(SimulatedNode node) =>
    [
        .. _story.Ask(node, $"SELECT sku, line FROM {CartExperiment.Keyspace}.add_wins WHERE customer = 'c1'", ConsistencyLevel.One)
            .Select(static row => new TaggedItem(Encoding.UTF8.GetString(row[0]), new Guid(row[1], bigEndian: true))),
    ];
}

/// <param name="Moments">One for each of the steps.</param>
public sealed record CartRun(IReadOnlyList<CartStage> Steps, IReadOnlyList<CartMoment> Moments, CartItems Lost);

/// <summary>The time of a step, in milliseconds since 1970, and the rows of the add-wins table on each side afterwards.</summary>
public sealed record CartMoment(long At, IReadOnlyList<TaggedItem> Laptop, IReadOnlyList<TaggedItem> Phone);

public readonly record struct TaggedItem(string Item, Guid Tag);
