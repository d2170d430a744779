using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;
using Coterie.Model.Metadata.Access;

namespace Coterie.Dynamo.Streams;

/// <summary>A request for one shard of a stream.</summary>
public abstract record ShardPlan(ShardPosition From) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Select, From.Stream.Table.Resource)];
}

/// <param name="IsLatest">Whether the iterator begins after the shard's newest record, wherever <paramref name="From"/> is.</param>
public sealed record IteratorPlan(ShardPosition From, bool IsLatest) : ShardPlan(From)
{
    public DynamoAnswer Answer(long next) => DynamoAnswer.Of(new JsonObject { ["ShardIterator"] = (From with { Next = next }).Iterator });
}

public sealed record RecordsPlan(ShardPosition From, int Limit) : ShardPlan(From);
