using System.Net;

namespace Coterie.Answers;

/// <summary>Connections for users other than the one that runs the file. Each is opened on first use and reused.</summary>
internal sealed class OtherUsers(IPEndPoint node, string keyspace) : IDisposable
{
    private readonly Dictionary<string, AnswerClient> _clients = new(StringComparer.Ordinal);

    /// <param name="user">NAME:PASSWORD</param>
    public async Task<IReadOnlyList<string>> AskAsync(string user, Exchange exchange)
    {
        if (!_clients.TryGetValue(user, out var client))
        {
            try
            {
                client = await AnswerClient.ConnectAsync(node, user);
            }
            catch (AnswerErrorException refused)
            {
                return [refused.Message];
            }

            _clients.Add(user, client);
            await client.AskAsync($"USE {keyspace}");
        }

        return await client.AskAsync(exchange);
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }
}
