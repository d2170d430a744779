using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Connections.BadInputTests;

namespace Coterie.Server.Tests.Connections;

/// <summary>Bounds the memory that oversized frames and idle connections make a node allocate. It measures the whole process, so it runs alone.</summary>
[Collection(nameof(Alone))]
public sealed class ConnectionMemoryTests
{
    [Fact]
    public async Task A_frame_over_the_limit_is_refused_by_its_header_before_anything_is_allocated_and_the_next_is_answered()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        const int Length = Limits.CqlFrameBytesMax + 1;
        var header = new byte[FrameHeader.Size];
        new FrameHeader(4, FrameFlags.None, 100, Opcode.Query, Length).Write(header);
        var before = GC.GetTotalAllocatedBytes(precise: true);

        await client.SendRawAsync(header);
        var refused = await client.ReceiveAsync();
        var allocated = GC.GetTotalAllocatedBytes(precise: true) - before;

        Assert.Equal(100, refused.Header.Stream);
        Assert.Equal(ErrorCode.Invalid, refused.Error().Code);
        Assert.Contains($"{Length}", refused.Error().Message, StringComparison.Ordinal);
        Assert.True(allocated < Length / 4, $"{allocated} bytes were allocated for a frame that was refused");
        var chunk = new byte[64 * 1024];
        for (var left = Length; left > 0; left -= chunk.Length)
        {
            await client.SendRawAsync(chunk.AsMemory(0, Math.Min(left, chunk.Length)));
        }

        Assert.Equal(Opcode.Supported, (await client.AskAsync(Opcode.Options, [])).Opcode);
        await ExpectUnhurtAsync(cluster);
    }

    [Fact]
    public async Task Ten_thousand_idle_connections_cost_little_and_do_not_block_other_clients()
    {
        await using var cluster = await TestCluster.StartAsync();
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var idle = new List<TestClient>();
        for (var i = 0; i < 10_000; i++)
        {
            idle.Add(await cluster.ConnectAsync());
        }

        var each = (GC.GetTotalMemory(forceFullCollection: true) - before) / idle.Count;
        Assert.Equal(10_000, cluster.Nodes[0].Counters.Server.ConnectionsOpen.Value);
        Assert.True(each < 20_000, $"{each} bytes for an idle connection, both its ends and its pipes");
        await ExpectUnhurtAsync(cluster);
        foreach (var client in idle)
        {
            await client.DisposeAsync();
        }
    }
}
