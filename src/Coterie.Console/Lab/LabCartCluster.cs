using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Lab;

namespace Coterie.WebConsole.Lab;

/// <summary>Runs <see cref="CartExperiment"/> on the nodes of a development cluster.</summary>
/// <param name="act">Applies an action to the phone's node.</param>
/// <param name="cancellationToken">Limits the whole run, including its retries.</param>
internal sealed class LabCartCluster(
    CqlServer laptop, CqlServer phone, Func<LabAction, Task> act, TimeProvider time, CancellationToken cancellationToken) : ICartCluster
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);

    public async Task<IReadOnlyList<byte[][]>> AskAsync(CartDevice device, string statement, ConsistencyLevel level)
    {
        await using var client = await NodeClient.ConnectAsync(device == CartDevice.Laptop ? laptop : phone, cancellationToken);
        while (true)
        {
            try
            {
                var result = await client.QueryAsync(statement, level, cancellationToken);
                return [.. result.Rows.Select(static row => Array.ConvertAll(row, static value => value!.Value.ToArray()))];
            }
            catch (CqlErrorException e) when ((ErrorCode)e.Code
                is ErrorCode.Unavailable or ErrorCode.Overloaded or ErrorCode.ReadTimeout or ErrorCode.WriteTimeout
                or ErrorCode.ReadFailure or ErrorCode.WriteFailure or ErrorCode.Bootstrapping)
            {
                // The nodes need a moment to notice that the network has split or healed.
                await PauseAsync();
            }
        }
    }

    public Task SplitAsync() => act(LabAction.CutOff);

    public Task HealAsync() => act(LabAction.Join);

    public Task PauseAsync() => Task.Delay(Pause, time, cancellationToken);
}
