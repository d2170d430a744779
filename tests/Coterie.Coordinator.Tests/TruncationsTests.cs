using System.Collections.Immutable;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Tests;

/// <summary>Tests which outcomes cause a retry after a truncation, and which table the retry uses.</summary>
public sealed class TruncationsTests
{
    private static readonly Guid Known = new("00000000-0000-0000-0000-000000000001");
    private static readonly Guid Another = new("00000000-0000-0000-0000-000000000002");

    [Theory]
    [InlineData(RequestResult.Failure, 2, true)]
    [InlineData(RequestResult.Timeout, 2, true)]
    [InlineData(RequestResult.Failure, 1, false)]
    [InlineData(RequestResult.Success, 2, false)]
    [InlineData(RequestResult.Unavailable, 2, false)]
    public async Task A_request_that_failed_on_a_truncated_table_is_retried(RequestResult result, uint storedNow, bool again) =>
        Assert.Equal(again ? storedNow : null, await MetAsync(result, Table(Known, storedNow)));

    [Fact]
    public async Task A_request_for_a_dropped_table_is_not_retried_on_a_new_table_of_the_same_name()
    {
        Assert.Null(await MetAsync(RequestResult.Failure, Table(Another, 2)));
        Assert.Null(await MetAsync(RequestResult.Failure, null));
    }

    /// <summary>CREATE TABLE may reuse an id. The request's timestamps would make a row of an add-wins table impossible to delete.</summary>
    [Fact]
    public async Task A_request_is_not_retried_on_a_table_of_the_same_id_with_another_conflict_rule() =>
        Assert.Null(await MetAsync(RequestResult.Failure, Table(Known, 2).WithOptions(new() { Conflicts = ConflictRule.AddWins })));

    /// <summary>Returns the storage id of the table that the request is retried on; null if it is not retried.</summary>
    /// <param name="now">The table that has the original table's name once the node has caught up with a peer's metadata.</param>
    private static async Task<uint?> MetAsync(RequestResult result, TableSchema? now)
    {
        var view = new View();
        var cluster = new TestCluster().Context with
        {
            Metadata = view,
            CatchUpAsync = () =>
            {
                view.Has(now);
                return ValueTask.CompletedTask;
            },
        };
        return (await cluster.FindTruncatedAsync(Table(Known, 1), result))?.StorageId.Value;
    }

    private static TableSchema Table(Guid id, uint storage) => new("k", "t", id, new StorageId(storage), [], TableOptions.Default);

    private sealed class View : IMetadataView
    {
        public event Action<ClusterMetadata, ClusterMetadata>? Changed
        {
            add { }
            remove { }
        }

        public ClusterMetadata Current { get; private set; } = ClusterMetadata.Empty;

        public void Has(TableSchema? table)
        {
            var keyspace = new KeyspaceSchema("k", new SimpleStrategy(1));
            Current = Current with
            {
                Keyspaces = ImmutableSortedDictionary<string, KeyspaceSchema>.Empty.Add("k", table is null ? keyspace : keyspace with { Tables = keyspace.Tables.Add("t", table) }),
            };
        }
    }
}
