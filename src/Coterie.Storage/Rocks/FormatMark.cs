using System.Globalization;
using System.Runtime.InteropServices;
using Coterie.Model.Formats;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Records a store's format level on disk, as the name of an empty column family. A store at level 0 has none.</summary>
/// <remarks>
/// A column family is used because RocksDB opens a store only if all its families are listed. That stops programs that predate format
/// levels, whose merges would drop data that they cannot decode. RocksDB's error shows the name, so the name includes the version.
/// </remarks>
/// <param name="Level">The format level of the store's contents.</param>
/// <param name="FirstVersion">The first released version that reads this level; null if unknown when marked.</param>
internal readonly record struct FormatMark(FormatLevel Level, string? FirstVersion)
{
    private const string Prefix = "format-";

    public string Name => FirstVersion is null ? $"{Prefix}{Level}" : $"{Prefix}{Level} {FirstVersion}";

    /// <summary>A closed store's marks, highest level first. A crash while the level is raised can leave several.</summary>
    /// <remarks>Changes nothing. An unreadable store gives no marks; opening it reports the error.</remarks>
    public static unsafe List<FormatMark> Of(string path)
    {
        if (!ManifestCut.IsSound(path))
        {
            return [];
        }

        var options = RocksNativeOptions.rocksdb_options_create();
        nuint count = 0;
        byte* error = null;
        var names = rocksdb_list_column_families(options, path, &count, &error);
        RocksNativeOptions.rocksdb_options_destroy(options);
        if (TakeError(error) is not null)
        {
            return [];
        }

        var marks = new List<FormatMark>();
        for (nuint i = 0; i < count; i++)
        {
            if (TryParse(Marshal.PtrToStringUTF8(names[i])!, out var mark))
            {
                marks.Add(mark);
            }
        }

        rocksdb_list_column_families_destroy(names, count);
        marks.Sort(static (left, right) => right.Level.CompareTo(left.Level));
        return marks;
    }

    private static bool TryParse(string name, out FormatMark mark)
    {
        var parts = name.Split(' ', 2);
        var isMark = ushort.TryParse(parts[0].AsSpan(Math.Min(Prefix.Length, parts[0].Length)), NumberStyles.None, CultureInfo.InvariantCulture, out var level)
            && name.StartsWith(Prefix, StringComparison.Ordinal);
        mark = new FormatMark(new FormatLevel(level), parts.ElementAtOrDefault(1));
        return isMark;
    }
}
