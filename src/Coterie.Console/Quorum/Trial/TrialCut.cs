using Coterie.Tools.Lab;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Cuts a node of a development cluster off from the others during a trial, and connects it again.</summary>
internal sealed class TrialCut(ILabNodes lab, string node, TimeProvider time)
{
    private static readonly TimeSpan BetweenAttempts = TimeSpan.FromSeconds(1);

    /// <summary>Why the node is still cut off after the work; null if it is not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Does the work while the node is cut off. However that ends, this returns only when the cut has ended.</summary>
    /// <exception cref="IOException">The node could not be cut off.</exception>
    public async Task DuringAsync(Func<Task> work)
    {
        try
        {
            // A request that fails may still have cut the node off.
            await lab.DoAsync(node, LabAction.CutOff, CancellationToken.None);
            await work();
        }
        finally
        {
            while ((Problem = await JoinAsync()) is not null)
            {
                await Task.Delay(BetweenAttempts, time);
            }
        }
    }

    private async Task<string?> JoinAsync()
    {
        try
        {
            await lab.DoAsync(node, LabAction.Join, CancellationToken.None);
            return null;
        }
        catch (IOException e)
        {
            // A cut ends with the node's process.
            return lab.StateOf(node) == LabProcess.Dead ? null : $"{node} is not connected yet ({e.Message}). The trial keeps trying.";
        }
    }
}
