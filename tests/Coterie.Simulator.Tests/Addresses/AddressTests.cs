using System.Net;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Addresses;

/// <summary>Members that are started again at other addresses, while clients write and read: each is who it was, at one place at a time.</summary>
public sealed class AddressTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    [Quick]
    public void Nodes_come_back_at_new_addresses_one_after_the_other() =>
        Seeds.Run(6, static seed =>
        {
            var run = new Running(seed, nodes: 3);
            foreach (var node in run.Cluster.Nodes)
            {
                // The others keep the configuration that they had.
                run.Stop(node);
                run.Start(node, New(node), [.. run.Cluster.Nodes.Select(static other => other.Machine.Address)]);
                run.Cluster.AwaitServing(Limit);
                run.GoOn();
            }

            return run.End();
        });

    /// <summary>Nobody is where the metadata of the others has it: they find each other by the configured initial nodes.</summary>
    [Fact]
    public void A_whole_cluster_comes_back_at_new_addresses() =>
        Seeds.Run(6, static seed =>
        {
            var run = new Running(seed, nodes: 3);
            foreach (var node in run.Cluster.Nodes)
            {
                run.Stop(node);
            }

            foreach (var node in run.Cluster.Nodes)
            {
                run.Start(node, New(node), [.. run.Cluster.Nodes.Select(New)]);
            }

            run.Cluster.AwaitServing(Limit);
            return run.End();
        });

    /// <summary>Each takes an address that another had: whose old one is free goes first.</summary>
    [Fact]
    public void A_whole_cluster_comes_back_one_address_further() =>
        Seeds.Run(4, static seed =>
        {
            var run = new Running(seed, nodes: 3);
            foreach (var node in run.Cluster.Nodes)
            {
                run.Stop(node);
            }

            foreach (var node in run.Cluster.Nodes)
            {
                run.Start(node, Further(node.Number), [.. run.Cluster.Nodes.Select(static other => Further(other.Number))]);
            }

            run.Cluster.AwaitServing(Limit);
            return run.End();

            static IPAddress Further(int number) => new([10, 0, 0, (byte)(number + 1)]);
        });

    /// <summary>Neither can go first. Where they were they are welcome.</summary>
    [Fact]
    public void Two_nodes_that_have_changed_places_are_refused() =>
        Seeds.Run(4, static seed =>
        {
            var run = new Running(seed, nodes: 3);
            SimulatedNode[] two = [run.Cluster.Nodes[0], run.Cluster.Nodes[1]];
            var places = Array.ConvertAll(two, static node => node.Machine.Address);
            foreach (var attempt in new[] { 1, 0 })
            {
                Array.ForEach(two, static node => node.Crash(silent: false));
                for (var i = 0; i < two.Length; i++)
                {
                    two[i].MayBeRefused = true;
                    run.Start(two[i], places[(i + attempt) % 2], [.. run.Cluster.Nodes.Select(static other => SimulatedNode.PeerOf(other.Number).Address)]);
                }

                run.Cluster.Simulation.RunUntil(() => Array.TrueForAll(two, node => node.Refused is not null || node.IsServing), Limit);
                Assert.All(two, node => Assert.Equal(attempt == 1, node.Refused?.Contains("belongs to another member", StringComparison.Ordinal) ?? false));
            }

            return run.End();
        });

    /// <summary>Members of an older program know voters by address alone, and cannot read the change.</summary>
    [Fact]
    public void Before_all_can_read_the_change_a_node_stays_where_it_was() =>
        Seeds.Run(4, static seed =>
        {
            var run = new Running(seed, nodes: 3, ChangeAddresses.Since.LeastWritten);
            var node = run.Cluster.Nodes[0];
            var (place, others) = (node.Machine.Address, run.Cluster.Nodes.Select(static other => other.Machine.Address).ToArray());
            run.Stop(node);
            (node.Program, node.MayBeRefused) = (ChangeAddresses.Since, true);
            run.Start(node, New(node), others);
            Assert.True(run.Cluster.Simulation.RunUntil(() => node.Refused is not null || node.IsServing, Limit), run.Cluster.Log.Tail(60));
            Assert.Contains("addresses can be changed from level 2 on", node.Refused, StringComparison.Ordinal);

            run.Start(node, place, others);
            run.Cluster.AwaitServing(Limit);
            return run.End();
        });

    /// <summary>What a node knows of the metadata may be older than the addresses of all others; they tell it where they are.</summary>
    [Fact]
    public void A_node_that_was_away_while_all_others_moved_finds_them() =>
        Seeds.Run(6, static seed =>
        {
            var run = new Running(seed, nodes: 3);
            var away = run.Cluster.Nodes[(int)(seed % 3)];
            run.Stop(away);
            foreach (var node in run.Cluster.Nodes.Where(node => node != away))
            {
                run.Stop(node);
                run.Start(node, New(node), [.. run.Cluster.Nodes.Select(static other => other.Machine.Address)]);
                Assert.True(run.Cluster.Simulation.RunUntil(() => node.IsServing, Limit), run.Cluster.Log.Tail(60));
            }

            away.Start();
            run.Cluster.AwaitServing(Limit);
            return run.End();
        });

    /// <summary>Too few voters are there to decide that the member has moved, and an empty node is started where it was: it must not become that member, too.</summary>
    [Fact]
    public void An_empty_node_is_refused_where_a_member_was_that_answers_elsewhere() =>
        Seeds.Run(6, static seed =>
        {
            var run = new Running(seed, nodes: 5);
            var nodes = run.Cluster.Nodes;
            var (moved, old) = (nodes[0], nodes[0].Machine.Address);
            run.Stop(moved);
            run.Stop(nodes[2]);
            run.Stop(nodes[3]);
            var empty = nodes[4];
            var own = empty.ChangeDisk(new());
            run.Start(moved, New(moved), [.. nodes.Select(static other => other.Machine.Address)]);
            run.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
            Assert.False(moved.IsServing);

            var place = empty.Machine.Address;
            run.Start(empty, old, [.. nodes.Skip(1).Select(static other => other.Machine.Address)]);
            Assert.True(run.Cluster.Simulation.RunUntil(() => empty.Refused is not null, Limit), run.Cluster.Log.Tail(60));
            Assert.Contains($"answers at {moved.Peer}, and the node at {old}:7000 would be the same one", empty.Refused, StringComparison.Ordinal);

            empty.ChangeDisk(own);
            run.Start(empty, place, [.. nodes.Select(static other => other.Machine.Address)]);
            foreach (var node in nodes.Skip(2).Take(2))
            {
                node.Start();
            }

            run.Cluster.AwaitServing(Limit);
            return run.End();
        });

    /// <summary>An old copy of a member's data, started where that member was before it moved, believes to be in its place.</summary>
    [Fact]
    public void A_copy_of_a_members_data_is_refused_at_the_address_that_it_had() =>
        Seeds.Run(6, static seed =>
        {
            var run = new Running(seed, nodes: 4);
            var nodes = run.Cluster.Nodes;
            var (moved, old) = (nodes[0], nodes[0].Machine.Address);
            run.Stop(moved);
            var copy = moved.Disk.Copy();
            run.Start(moved, New(moved), [New(moved), .. nodes.Skip(1).Select(static other => other.Machine.Address)]);
            run.Cluster.AwaitServing(Limit);

            var other = nodes[3];
            var own = other.ChangeDisk(copy);
            var place = other.Machine.Address;
            run.Start(other, old, [.. nodes.Skip(1).Select(static node => node.Machine.Address)]);
            Assert.True(run.Cluster.Simulation.RunUntil(() => other.Refused is not null || other.IsServing, Limit), run.Cluster.Log.Tail(60));
            Assert.Contains($"answers at {moved.Peer}", other.Refused, StringComparison.Ordinal);

            other.ChangeDisk(own);
            run.Start(other, place, [New(moved), .. nodes.Skip(1).Select(static node => node.Machine.Address)]);
            run.Cluster.AwaitServing(Limit);
            return run.End();
        });

    private static IPAddress New(SimulatedNode node) => new([10, 0, 2, (byte)node.Number]);

    /// <summary>A cluster whose clients write and read all the while, at the addresses that its nodes have then.</summary>
    private sealed class Running
    {
        private readonly List<IPEndPoint> _cql;
        private readonly RegisterWorkload _workload;

        public Running(ulong seed, int nodes, FormatLevel? program = null)
        {
            Cluster = new SimulatedCluster(seed, new SimulatedClusterOptions { Nodes = nodes, Program = program ?? FormatLevel.Newest });
            Cluster.Start(Limit);
            _cql = [.. Cluster.CqlAddresses];
            _workload = new RegisterWorkload(Cluster.Simulation, _cql, new RegisterWorkloadOptions());
            _workload.CreateTable(Replication.Three, "BLOCKING", Limit);
            _workload.Start();
            Cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
        }

        public SimulatedCluster Cluster { get; }

        public void Stop(SimulatedNode node)
        {
            node.Crash(silent: (Cluster.Simulation.Seed + (ulong)node.Number) % 2 == 0);
            Cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        }

        public void Start(SimulatedNode node, IPAddress address, IPAddress[] nodes)
        {
            if (node.Machine.Process is not null)
            {
                node.Crash(silent: false);
            }

            var own = node.Machine.Address;
            node.MoveTo(address, nodes.Contains(address) ? nodes : nodes.Select(other => other.Equals(own) ? address : other));
            _cql[node.Number - 1] = node.Cql;
            node.Start();
        }

        public void GoOn()
        {
            var before = _workload.Succeeded;
            Assert.True(Cluster.Simulation.RunUntil(() => _workload.Succeeded > before + 100, Limit), $"{_workload.Succeeded - before} requests in {Limit}");
        }

        public Simulation End()
        {
            GoOn();
            _workload.Stop(Limit);
            _workload.WriteAll(Limit);
            _workload.ReadBack(RegisterWorkloadOptions.Quorum, Limit);
            Assert.Null(_workload.Check(RegisterRule.Full));
            Assert.True(Cluster.AwaitAgreement(Limit), Cluster.DescribeMetadata());
            foreach (var node in Cluster.Nodes)
            {
                Assert.Equal(node.Peer, Cluster.Nodes[0].Node!.Metadata.Nodes[node.Node!.Id].PeerAddress);
            }

            return Cluster.Simulation;
        }
    }
}
