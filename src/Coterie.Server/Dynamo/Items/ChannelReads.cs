using System.Threading.Channels;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Reads a channel on the caller's scheduler: a channel that is given a token gives up through the thread pool.</summary>
internal static class ChannelReads
{
    /// <summary>After it has been cancelled the channel is of no more use: what comes next may be lost.</summary>
    public static Task<T> NextAsync<T>(this Channel<T> channel, CancellationToken stopping) => ReadAsync(channel).WaitAsync(stopping);

    private static async Task<T> ReadAsync<T>(Channel<T> channel) => await channel.Reader.ReadAsync(CancellationToken.None);
}
