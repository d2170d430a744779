using System.Buffers.Binary;
using System.Numerics;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>Makes and finds records of <see cref="LogFormat"/>.</summary>
internal static class LogRecords
{
    /// <summary>The record of an empty batch with this sequence number.</summary>
    public static byte[] Batch(long sequence)
    {
        const int PayloadBytes = 12;
        var record = new byte[LogFormat.HeaderBytes + PayloadBytes];
        (record[4], record[6]) = (PayloadBytes, 1);
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(LogFormat.HeaderBytes), sequence);
        var crc = ~record[6..].Aggregate(uint.MaxValue, BitOperations.Crc32C);
        BinaryPrimitives.WriteUInt32LittleEndian(record, BitOperations.RotateRight(crc, 15) + 0xA282_EAD8u);
        Assert.Equal(record.Length, LogFormat.RecordLength(record));
        return record;
    }

    /// <summary>The offset after each record of an intact file of one block.</summary>
    public static List<int> Ends(byte[] file)
    {
        Assert.InRange(file.Length, 1, LogFormat.BlockBytes);
        var ends = new List<int>();
        for (var end = 0; end < file.Length; ends.Add(end))
        {
            end += LogFormat.RecordLength(file.AsSpan(end));
        }

        return ends;
    }
}
