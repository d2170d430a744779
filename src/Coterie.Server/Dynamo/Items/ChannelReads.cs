using System.Threading.Channels;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Reads a channel on the caller's scheduler. The cancellation token is not passed to the channel, which would cancel on the thread pool.</summary>
internal static class ChannelReads
{
    /// <summary>Reads the next element. After a cancellation the channel must not be used, as an element may be lost.</summary>
    public static Task<T> NextAsync<T>(this Channel<T> channel, CancellationToken stopping) => ReadAsync(channel).WaitAsync(stopping);

    private static async Task<T> ReadAsync<T>(Channel<T> channel) => await channel.Reader.ReadAsync(CancellationToken.None);
}
