using System.Net;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Addresses;

/// <summary>Members restart at new addresses under client load. Each keeps its identity and has one address at a time.</summary>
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
                // The other nodes keep their old configuration.
                run.Stop(node);
                run.Start(node, New(node), [.. run.Cluster.Nodes.Select(static other => other.Machine.Address)]);
                run.Cluster.AwaitServing(Limit);
                run.AwaitProgress();
            }

            return run.End();
        });

    /// <summary>All addresses in the metadata are stale, so the nodes find each other through the configured initial nodes.</summary>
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

    /// <summary>Each node takes the next node's old address. The node whose new address is free must move first.</summary>
    [Fact]
    public void A_whole_cluster_restarts_with_addresses_shifted_by_one() =>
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

    /// <summary>Each node's new address still belongs to the other, so neither can move first. Both are accepted again at their old addresses.</summary>
    [Fact]
    public void Two_nodes_that_swapped_addresses_are_refused() =>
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

    /// <summary>Members that run an older version identify voters by address alone and cannot read an address change.</summary>
    [Fact]
    public void A_node_cannot_change_address_below_the_required_format_level() =>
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

    /// <summary>The returning node's metadata has only stale addresses, so the other nodes must send it their new ones.</summary>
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

    /// <summary>Too few voters are up to commit a member's address change. An empty node at the member's old address must not take its identity.</summary>
    [Fact]
    public void An_empty_node_is_refused_at_the_old_address_of_a_live_member() =>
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

    /// <summary>A node started from an old copy of a member's data, at that member's old address, assumes it is that member.</summary>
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

    /// <summary>A cluster whose clients keep writing and reading at the nodes' current addresses.</summary>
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

        public void AwaitProgress()
        {
            var before = _workload.Succeeded;
            Assert.True(Cluster.Simulation.RunUntil(() => _workload.Succeeded > before + 100, Limit), $"{_workload.Succeeded - before} requests in {Limit}");
        }

        public Simulation End()
        {
            AwaitProgress();
            _workload.Stop(Limit);
            _workload.WriteAll(Limit);
            _workload.ReadBack(RegisterWorkloadOptions.Quorum, Limit);
            Assert.Null(_workload.Check(RegisterRule.Full));
            Assert.True(Cluster.AwaitPaxos(Limit), Cluster.DescribeMetadata());
            foreach (var node in Cluster.Nodes)
            {
                Assert.Equal(node.Peer, Cluster.Nodes[0].Node!.Metadata.Nodes[node.Node!.Id].PeerAddress);
            }

            return Cluster.Simulation;
        }
    }
}
