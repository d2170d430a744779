using System.Buffers.Binary;
using Coterie.Coordinator.Reads;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Protocol;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Feeds;
using Coterie.Server.Services;

namespace Coterie.Server.Cql.Execution;

/// <summary>Answers a read of one of a feed's read-only tables as replicas would, so that projection, paging and LIMIT work as for any table.</summary>
/// <param name="warn">Adds a warning to the answer.</param>
internal sealed class FeedReader(ExecutionServices services, ReadRequest request, Action<string> warn)
{
    private readonly FeedRows _rows = new(services, request.Keyspace, request.Table.PartOf!);
    private readonly ReadCommand _command = request.Command;

    /// <exception cref="ClientErrorException">The shard or the cursor is not valid.</exception>
    public async Task<ReadOutcome> ReadAsync()
    {
        try
        {
            return request.Table.Clustering.IsEmpty
                ? SystemTableReader.Read(request.Table, _command, await Task.WhenAll(Shards().Select(shard => BoundsAsync(shard.Number))))
                : await RecordsAsync();
        }
        catch (FeedUnavailableException failed)
        {
            return new ReadOutcome(failed.Outcome, [], Exhausted: false, null);
        }
        catch (InvalidCursorException invalid)
        {
            throw ClientErrorException.Invalid(invalid.Message);
        }
    }

    /// <summary>The shards that the command reads, in the order of their tokens.</summary>
    private IEnumerable<(int Number, byte[] Key, Token Token)> Shards()
    {
        var all = Enumerable.Range(0, _rows.Feed.Options.Shards)
            .Select(static number => (Number: number, Key: SystemValue.Int(number), Token: Partitioner.TokenOf(SystemValue.Int(number))));
        if (_command.PartitionKey is { } key)
        {
            return key.Length == sizeof(int) && (uint)BinaryPrimitives.ReadInt32BigEndian(key.Span) is var number && number < _rows.Feed.Options.Shards
                ? all.Skip((int)number).Take(1)
                : throw ClientErrorException.Invalid($"The feed of {request.Keyspace.Name}.{_rows.Feed.Table.Name} has the shards 0 to {_rows.Feed.Options.Shards - 1}");
        }

        var from = _command.ResumeAfter?.Token.Value ?? _command.Token.Value + 1;
        return all.Where(shard => shard.Token.Value >= from && shard.Token.Value <= _command.EndToken.Value).OrderBy(static shard => shard.Token.Value);
    }

    private async Task<SystemRow> BoundsAsync(int shard)
    {
        var (oldest, newest) = await new ShardReader(_rows, shard, new FeedRecordWriter(_rows.Feed), request).BoundsAsync();
        return new SystemRow
        {
            [FeedNames.Shard] = SystemValue.Int(shard),
            [FeedNames.Oldest] = SystemValue.BigInt(oldest),
            [FeedNames.Newest] = SystemValue.BigInt(newest),
        };
    }

    private async Task<ReadOutcome> RecordsAsync()
    {
        if (_command.Reversed)
        {
            throw ClientErrorException.Invalid($"A feed is read in ascending order. {_rows.Feed.Shards.Name} has the newest number of each shard");
        }

        var (partitions, left) = (new List<PartitionRows>(), _command.Limit);
        foreach (var (number, key, token) in Shards())
        {
            var writer = new FeedRecordWriter(_rows.Feed);
            var (reader, limit) = (new ShardReader(_rows, number, writer, request), Math.Min(left, _command.PartitionLimit));
            foreach (var (first, last) in RangesOf(token))
            {
                if (!await reader.ReadAsync(first, last, limit))
                {
                    break;
                }
            }

            if (reader.IsAtBreak)
            {
                warn($"The records of shard {number} end at a break: the feed was turned off. Later ones follow the cursor {reader.Next}");
            }

            if (writer.Records is not [.., var newest])
            {
                continue;
            }

            left -= writer.Records.Count;
            var isLimited = writer.Records.Count == _command.PartitionLimit;
            partitions.Add(new PartitionRows { Token = token, PartitionKey = key, Rows = writer.Records, Limited = isLimited });
            if (left == 0 || (writer.IsFull && !isLimited))
            {
                return new ReadOutcome(SystemTableReader.Success, partitions, Exhausted: false, null) { StoppedAfter = left == 0 ? null : new(token, key, newest.EntryKey) };
            }
        }

        return new ReadOutcome(SystemTableReader.Success, partitions, Exhausted: true, null);
    }

    /// <summary>The ranges of numbers that the command asks of a shard, after its resume point. A range without a start begins at the oldest.</summary>
    private IEnumerable<(long? First, long Last)> RangesOf(Token shard)
    {
        var resumed = _command.ResumeAfter is { } after && after.Token == shard
            ? FeedLogKeys.NumberFrom(after.EntryKey.Span) + 1 ?? long.MaxValue
            : (long?)null;
        return
            from slice in _command.Slices
            let first = FeedLogKeys.NumberFrom(slice.Start.Span) is { } given ? Math.Max(given, resumed ?? 1) : resumed
            let last = Math.Max(1, FeedLogKeys.NumberFrom(slice.End.Span) ?? long.MaxValue) - 1
            where (first ?? 1) <= last
            select (first, last);
    }
}
