using Coterie.Cluster.Tests.Transport;
using Coterie.Cluster.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Bench;

/// <summary>Checks that messages between nodes use almost none of the 2 KB that one client operation may allocate on three nodes in total.</summary>
internal static class MessagesCase
{
    private const int InFlight = 64;
    private const int Requests = 50_000;

    /// <summary>Less than one task for each request. Allocations are counted, so the machine's speed does not matter.</summary>
    private const int BytesBound = 48;

    public static async Task RunAsync()
    {
        Verdict.AtMost("bytes allocated for a request and its answer, within a node", await BytesPerRequestAsync(target: 1), BytesBound);
        Verdict.AtMost("bytes allocated for a request and its answer, between nodes", await BytesPerRequestAsync(target: 2), BytesBound);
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
