using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Server.Cql.SystemTables;

namespace Coterie.Server.Tests.SystemTables;

public sealed class MemberSchemasTests
{
    private static readonly NodeId Member = new(new Guid("00000000-0000-0000-0000-000000000001"));

    [Fact]
    public void A_member_has_the_schema_version_of_its_last_reported_epoch()
    {
        var view = new View();
        Epoch? heard = null;
        using var schemas = new MemberSchemas(view, view, _ => heard);
        var first = view.Current;
        Assert.Equal(first.SchemaVersion, schemas.VersionOf(Member, view.Current));

        view.Next("a");
        view.Next("a");
        view.Next("b");

        // A member that has not reported an epoch is assumed to be at this node's starting epoch.
        Assert.Equal(first.SchemaVersion, schemas.VersionOf(Member, view.Current));
        heard = new Epoch(first.Epoch.Value + 3);
        Assert.Equal(view.Current.SchemaVersion, schemas.VersionOf(Member, view.Current));
        heard = first.Epoch.Next;
        var old = schemas.VersionOf(Member, view.Current);
        Assert.DoesNotContain(old, new[] { first.SchemaVersion, view.Current.SchemaVersion });
        heard = heard.Value.Next;
        Assert.Equal(old, schemas.VersionOf(Member, view.Current));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void A_member_at_a_future_epoch_or_one_before_this_node_started_disagrees(int away)
    {
        var view = new View();
        using var schemas = new MemberSchemas(view, view, _ => new Epoch(view.Current.Epoch.Value + away));

        Assert.NotEqual(view.Current.SchemaVersion, schemas.VersionOf(Member, view.Current));
    }

    /// <summary>Otherwise drivers would wait in vain for schema agreement after every change while a node is down.</summary>
    [Fact]
    public void A_member_that_is_down_counts_as_agreeing()
    {
        var view = new View { IsDown = true };
        var before = view.Current.Epoch;
        using var schemas = new MemberSchemas(view, view, _ => before);
        view.Next("a");

        Assert.True(before < view.Current.Epoch);
        Assert.Equal(view.Current.SchemaVersion, schemas.VersionOf(Member, view.Current));
    }

    private sealed class View : IMetadataView, ILiveness
    {
        public event Action<ClusterMetadata, ClusterMetadata>? Changed;

        event Action<NodeId, bool>? ILiveness.Changed
        {
            add { }
            remove { }
        }

        public bool IsDown { get; init; }

        public ClusterMetadata Current { get; private set; } = ClusterMetadata.Empty with { Epoch = new Epoch(7) };

        public bool IsAlive(NodeId node) => !IsDown;

        /// <summary>Advances to an epoch whose only keyspace has this name.</summary>
        public void Next(string keyspace)
        {
            var before = Current;
            Current = before with
            {
                Epoch = before.Epoch.Next,
                Keyspaces = before.Keyspaces.ContainsKey(keyspace)
                    ? before.Keyspaces
                    : ImmutableSortedDictionary<string, KeyspaceSchema>.Empty.Add(keyspace, new KeyspaceSchema(keyspace, new SimpleStrategy(1))),
            };
            Changed?.Invoke(before, Current);
        }
    }
}
