using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;

namespace Coterie.Server.Dynamo.Execution;

/// <summary>Runs a batch's requests in parallel.</summary>
internal static class ItemBatch
{
    /// <summary>Runs PartiQL statements. Each has its own outcome, and none fails the batch.</summary>
    public static Task<StatementOutcome[]> RunAsync(StatementBatchPlan plan, ItemReader reads, ItemActions actions) => Task.WhenAll(plan.Statements.Select(async statement =>
    {
        try
        {
            var (before, after) = statement.Action is { } action ? await actions.ApplyAsync(action)
                : statement.Read is { } read ? (await reads.GetAsync(read), null)
                : default;
            return new StatementOutcome(before, after, statement.Refusal);
        }
        catch (DynamoException e)
        {
            return new StatementOutcome(null, null, plan.Writes ? e : e.OfRead());
        }
    }));

    /// <summary>Runs reads or blind writes. As in DynamoDB, one that fails transiently is reported as unprocessed; if all do, the batch fails,
    /// unless they met a transaction.</summary>
    public static async Task<BatchPart[]> RunAsync<T>(IEnumerable<T> parts, Func<T, Task<Item?>> run)
    {
        (DynamoException? failure, DynamoException? unknown) = (null, null);
        var done = await Task.WhenAll(parts.Select(async part =>
        {
            try
            {
                return new BatchPart(await run(part), IsProcessed: true);
            }
            catch (DynamoException e) when (e.IsTransient)
            {
                // The batch is not refused if one of its parts may have been applied.
                failure = e;
                if (e.Status == 500)
                {
                    unknown = e;
                }

                return default;
            }
        }));
        return Array.Exists(done, static part => part.IsProcessed) || failure!.Type == DynamoException.ConflictType
            ? done
            : throw unknown ?? failure;
    }
}
