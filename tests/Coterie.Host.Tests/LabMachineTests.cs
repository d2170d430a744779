using System.Buffers;
using System.Collections;
using System.Net;
using System.Text;
using Coterie.Host.Admin;
using Coterie.Host.Configuration;
using Coterie.Host.Dynamo;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests;

/// <summary>Tests the lab's slow disk and wrong clock. No node is started, so the addresses are never used.</summary>
public sealed class LabMachineTests : IAsyncDisposable
{
    private static readonly HostOptions Lab = HostOptionsReader.Read(
        null,
        new Hashtable(),
        [
            "--ClusterName=lab", "--DataDirectory=/data", "--Lab:Enabled=true", "--InitialNodes=127.0.0.1:7000",
            "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000", "--Admin:Address=127.0.0.1:9180",
        ],
        [],
        out _)!;

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryEngine _engine = new(new MemoryDisk(), TimeProvider.System, static () => TimeSpan.Zero, RowMerge.Merge);

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    [Fact]
    public void A_deployed_node_gets_the_real_disk_and_clock_and_refuses_faults_even_with_the_lab_setting()
    {
        var remote = IPEndPoint.Parse("192.0.2.1:9000");
        HostOptions[] deployed =
        [
            Lab with { IsLab = false },
            Lab with { PeerAddress = remote },
            Lab with { CqlAddress = remote },
            Lab with { CqlListening = remote },
            Lab with { CqlListening = new IPEndPoint(IPAddress.Any, 9042) },
            Lab with { CqlListening = new IPEndPoint(IPAddress.Any, 9042), CqlAddress = remote, InsecureNoAuthNoTls = true },
            Lab with { PeerListening = remote },
            Lab with { RemoteAdminAddress = remote },
            Lab with { ConsoleAddress = remote },
            Lab with { Dynamo = new DynamoOptions(remote, IsSecured: false, default) },
        ];

        Assert.All(deployed.Select(options => new LabMachine(options, _engine, _time)), machine =>
        {
            Assert.Same(_engine, machine.Engine);
            Assert.Same(_time, machine.Time);
            Assert.Equal((403, 403), (machine.SetDisk(Seconds("3")).Status, machine.SetClock(Seconds("3")).Status));
        });
    }

    [Fact]
    public async Task A_slow_disk_delays_only_synced_batches_and_only_until_it_is_fixed()
    {
        var machine = new LabMachine(Lab, _engine, _time);
        machine.SetDisk(Seconds("3"));
        await machine.Engine.CommitAsync(new StorageBatch { IsSynced = false });
        var batch = new StorageBatch();
        batch.Put(StorageArea.Data, "key"u8, "value"u8);

        var commit = machine.Engine.CommitAsync(batch).AsTask();
        _time.Advance(TimeSpan.FromMilliseconds(2_999));
        Assert.Equal((false, GetResult.Absent), (commit.IsCompleted, Get()));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        await commit;
        Assert.Equal(GetResult.Found, Get());

        machine.SetDisk(Seconds("0"));
        await machine.Engine.CommitAsync(batch);

        GetResult Get() => machine.Engine.Get(StorageArea.Data, "key"u8, new ArrayBufferWriter<byte>(), cachedOnly: false);
    }

    [Fact]
    public void The_lab_disk_forwards_every_member_instead_of_using_a_default_of_the_interface() => Assert.All(
        typeof(LabDisk).GetInterfaceMap(typeof(IStorageEngine)).TargetMethods,
        static method => Assert.Equal(typeof(LabDisk), method.DeclaringType));

    [Fact]
    public void A_step_moves_the_wall_clock_and_not_the_monotonic_clock()
    {
        var machine = new LabMachine(Lab, _engine, _time);
        var started = machine.Time.GetTimestamp();
        foreach (var days in new[] { 30, -30, 0 })
        {
            machine.SetClock(Seconds($"{days * 86_400}"));
            Assert.Equal(days, (machine.Time.GetUtcNow() - TimeProvider.System.GetUtcNow()).TotalDays, tolerance: 0.1);
            Assert.InRange(machine.Time.GetElapsedTime(started).TotalDays, 0, 0.1);
        }
    }

    [Theory]
    [InlineData("-1", "-315360001")]
    [InlineData("11", "315360001")]
    [InlineData("1e999", "1e999")]
    [InlineData("null", "true")]
    public void A_bad_size_is_refused_with_the_allowed_range(string delay, string step)
    {
        var machine = new LabMachine(Lab, _engine, _time);

        var (disk, clock) = (machine.SetDisk(Seconds(delay)), machine.SetClock(Seconds(step)));

        Assert.Equal((400, 400), (disk.Status, clock.Status));
        Assert.Contains("from 0 to 10;", disk.Body, StringComparison.Ordinal);
    }

    private static byte[] Seconds(string value) => Encoding.UTF8.GetBytes($$"""{"seconds": {{value}}}""");
}
