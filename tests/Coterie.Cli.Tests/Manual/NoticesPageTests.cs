using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Tests.Manual;

/// <summary>Checks that <c>docs/notices.md</c> covers what is shipped. <c>COTERIE_REWRITE=1</c> regenerates it.</summary>
public sealed partial class NoticesPageTests
{
    /// <summary>The libraries that RocksDB may link statically, each with a string that identifies it in the binary.</summary>
    private static readonly Dictionary<string, string> Traces = new()
    {
        ["librocksdb"] = "rocksdb_open",
        ["LevelDB"] = "leveldb.BytewiseComparator",
        ["PerconaFT"] = "Percona and/or its affiliates",
        ["Snappy"] = "_ZN6snappy",
        ["Zstandard"] = "ZSTD_compressBound",
        ["LZ4"] = "LZ4_compress",
        ["xxHash"] = "XXH64",
        ["zlib"] = "Jean-loup Gailly",
        ["bzip2"] = "bzip2/libbzip2",
        ["libstdc++"] = "terminate called recursively",
        ["jemalloc"] = "<jemalloc>",
        ["liburing"] = "io_uring_queue_init",
        ["oneTBB"] = "_ZN3tbb",
        ["Folly"] = "_ZN5folly",
        ["Lua"] = "lua_newstate",
    };

    [Fact]
    public void The_page_is_current()
    {
        var page = RepositoryFiles.PathOf("docs/notices.md");
        var generated = NoticesPage.Generate();
        if (Environment.GetEnvironmentVariable("COTERIE_REWRITE") is { Length: > 0 })
        {
            File.WriteAllText(page, generated);
        }

        Assert.Equal(generated, File.ReadAllText(page), ignoreLineEndingDifferences: true);
    }

    [Fact]
    public void The_libraries_inside_RocksDBs_binaries_are_listed()
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        var runtimes = Path.Combine(NoticesPage.FolderOf("RocksDB"), "runtimes");
        foreach (var file in Directory.GetFiles(runtimes, "*", SearchOption.AllDirectories))
        {
            var binary = File.ReadAllBytes(file);
            found.UnionWith(Traces.Keys.Where(name => binary.AsSpan().IndexOf(Encoding.ASCII.GetBytes(Traces[name])) >= 0));
        }

        Assert.Equal(found, IncludedBy("RocksDB"));
    }

    [Fact]
    public void The_libraries_inside_Blazors_script_are_listed()
    {
        var assets = NoticesPage.FolderOf("Microsoft.AspNetCore.App.Internal.Assets", "Coterie.Console");
        var sourceMap = File.ReadAllText(Path.Combine(assets, "staticwebassets", "_framework", "blazor.web.js.map"));
        var found = NodeModule().Matches(sourceMap).Select(static match => match.Groups[1].Value).Distinct();

        Assert.Equal(found.Order(StringComparer.Ordinal), IncludedBy("Blazor"));
    }

    private static IEnumerable<string> IncludedBy(string name) => NoticesPage.Listed()
        .Where(component => component.IncludedBy == name)
        .Select(static component => component.Name)
        .Order(StringComparer.Ordinal);

    [GeneratedRegex(@"\./node_modules/((?:@[\w.-]+/)?[\w.-]+)/")]
    private static partial Regex NodeModule();
}
