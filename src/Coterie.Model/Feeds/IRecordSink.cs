namespace Coterie.Model.Feeds;

/// <summary>Collects the records of one read of one shard.</summary>
public interface IRecordSink
{
    /// <summary>The size of the records at which a read ends.</summary>
    const int BytesEnough = 1024 * 1024;

    int Count { get; }

    /// <summary>Whether the records so far are enough for one read.</summary>
    bool IsFull { get; }

    /// <summary>Adds the batch's records with the numbers from <paramref name="first"/> to <paramref name="last"/>, until it is full.</summary>
    /// <returns>The first number that it has not added.</returns>
    /// <exception cref="MalformedDataException">The batch is damaged.</exception>
    long Add(FeedBatch batch, long first, long last);
}
