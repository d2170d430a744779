using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Model.Items;

namespace Coterie.Server.Dynamo;

/// <summary>Runs a batch's requests in parallel. As in DynamoDB, one that fails transiently is reported as unprocessed; if all do, the batch fails.</summary>
internal static class ItemBatch
{
    public static async Task<BatchPart[]> RunAsync<T>(IEnumerable<T> parts, Func<T, Task<Item?>> run)
    {
        DynamoException? failure = null;
        var done = await Task.WhenAll(parts.Select(async part =>
        {
            try
            {
                return new BatchPart(await run(part), IsProcessed: true);
            }
            catch (DynamoException e) when (e.IsTransient)
            {
                failure = e;
                return default;
            }
        }));
        return Array.Exists(done, static part => part.IsProcessed) ? done : throw failure!;
    }
}
