using Coterie.Cluster.Tests.Transport;
using Coterie.Cluster.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Bench;

/// <summary>Checks that messages between nodes use almost none of the 2 KB that one client operation may allocate on three nodes in total.</summary>
internal static class MessagesCase
{
    private const int InFlight = 64;
    private const int Requests = 50_000;
    private const int BytesPerRequestMax = 48;

    /// <returns>1 if a request and its reply allocate more than the limit.</returns>
    public static async Task<int> RunAsync()
    {
        var (local, remote) = (await BytesPerRequestAsync(target: 1), await BytesPerRequestAsync(target: 2));
        Console.WriteLine($"a request and its answer allocate {local:F1} bytes within a node, and {remote:F1} between two; the aim is under {BytesPerRequestMax}");
        return Math.Max(local, remote) < BytesPerRequestMax ? 0 : 1;
    }

    private static async Task<double> BytesPerRequestAsync(int target)
    {
        var network = new PipeNetwork();
        var time = new FakeTimeProvider();
        await using var one = new TestNode(network, time, 1);
        await using var two = new TestNode(network, time, 2);
        foreach (var node in new[] { one, two })
        {
            node.Handle(Verb.Read, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, request.Body));
            await node.StartAsync();
        }

        await new Loop(one.Messenger, target, Requests).RunAsync();
        var before = GC.GetTotalAllocatedBytes(precise: true);
        await new Loop(one.Messenger, target, Requests).RunAsync();
        return (GC.GetTotalAllocatedBytes(precise: true) - before) / (double)Requests;
    }

    /// <summary>Sends a fixed number of requests, several at a time: each reply triggers the next request.</summary>
    private sealed class Loop(Messenger messenger, int target, int requests) : IReplySink
    {
        private static readonly byte[] Body = new byte[100];

        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _unsent = requests;
        private int _unanswered = requests;

        public Task RunAsync()
        {
            for (var slot = 0; slot < InFlight; slot++)
            {
                SendNext(slot);
            }

            return _done.Task;
        }

        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            if (status != ReplyStatus.Ok)
            {
                _done.TrySetException(new InvalidOperationException($"{status}"));
            }
            else if (Interlocked.Decrement(ref _unanswered) == 0)
            {
                _done.TrySetResult();
            }
            else if (target != 1)
            {
                SendNext(slot);
            }
        }

        private void SendNext(int slot)
        {
            // A local reply arrives before Send returns, so loop instead of recursing.
            do
            {
                if (Interlocked.Decrement(ref _unsent) < 0)
                {
                    return;
                }

                messenger.Send(TestNode.IdOf(target), Verb.Read, Body, TimeSpan.FromSeconds(5), this, slot);
            }
            while (target == 1);
        }
    }
}
