using System.Net;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Host.Backups;

namespace Coterie.Cli.Backups;

/// <summary>Starts an operation on a node and polls until the operation ends. The node counts as down only after several unanswered polls in a row.</summary>
internal sealed class RemoteOperation(AdminClient client, IPEndPoint contact)
{
    private static readonly JobPoller Poller = new(TimeSpan.FromMilliseconds(100), retriesRefusals: false, TimeProvider.System);

    /// <summary>Starts the operation on the node.</summary>
    /// <returns>The id to poll with, or null if the node refused; the reason has then been printed.</returns>
    /// <exception cref="IOException">The node does not respond, or denies access.</exception>
    public async Task<string?> BeginAsync<T>(string path, T request, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        (await AskAsync(path, request, type, BackupJson.Default.RunBegun, cancellationToken))?.Id;

    /// <returns>The node's answer, or null if it refused; the reason has then been printed.</returns>
    public async Task<TAnswer?> AskAsync<T, TAnswer>(
        string path, T request, JsonTypeInfo<T> type, JsonTypeInfo<TAnswer> answer, CancellationToken cancellationToken)
        where TAnswer : class
    {
        try
        {
            return await client.PostAsync(contact, path, request, type, answer, cancellationToken);
        }
        catch (AdminRefusedException refused) when (!refused.IsOfAccess)
        {
            var reason = refused.Status == (int)HttpStatusCode.RequestEntityTooLarge
                ? "so many names do not fit into one request: name fewer at once"
                : refused.Reason;
            Console.Error.WriteLine($"coterie: {reason}");
            return null;
        }
    }

    /// <param name="cancellationToken">Stops the polling, but not the operation.</param>
    /// <exception cref="IOException">The node has stopped responding.</exception>
    public Task<T> FollowAsync<T>(
        string path, JsonTypeInfo<T> type, Func<T, bool> isDone, Action<T> onProgress, CancellationToken cancellationToken) =>
        Poller.FollowAsync(() => client.GetAsync(contact, path, type, cancellationToken), isDone, onProgress, cancellationToken);
}
