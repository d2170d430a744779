using Coterie.Cluster.Metadata.View;
using Coterie.Node;

namespace Coterie.Host.Admin;

internal static class ConfirmedAnswers
{
    /// <summary>
    /// Runs a request that looks a name up in the metadata. Before answering 404, it confirms with a majority that the metadata is current,
    /// and runs the request again.
    /// </summary>
    public static async ValueTask<AdminAnswer> ConfirmNotFoundAsync(this CoterieNode node, Func<ValueTask<AdminAnswer>> run)
    {
        var answer = await run();
        if (answer.Status != 404)
        {
            return answer;
        }

        try
        {
            await node.ConfirmMetadataAsync(answer.Body.TrimEnd());
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }

        return await run();
    }
}
