using System.Runtime.Versioning;
using Coterie.Cli.Cql.Editing;

namespace Coterie.Cli.Tests.Cql.Editing;

[UnsupportedOSPlatform("windows")]
public sealed class HistoryTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-history-");

    private string Saved => Path.Combine(_directory.FullName, "state", "history");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Shells_that_run_side_by_side_keep_each_others_statements()
    {
        var (one, other) = (Open(), Open());
        one.Add("SELECT '茶\\n\\\\'\nFROM t;");
        other.Add("USE a;");
        other.Add("USE a;");
        one.Add("EXIT");
        Assert.Equal(["SELECT '茶\\n\\\\'\nFROM t;", "USE a;", "EXIT"], Open().Entries);
    }

    [Theory]
    [InlineData("CREATE ROLE ann WITH PASSWORD = 'secret';")]
    [InlineData("USE a;\nalter user ann\nwith hashed password $$secret$$;")]
    [InlineData("ALTER ROLE ann WITH PASWORD = 'secret';")]
    [InlineData("CRAETE ROLE ann WITH PASSWORD = secret;")]
    [InlineData("CRAETE ROLE ann WITH PASWORD = secret;")]
    [InlineData("LOGIN ann 'secret';")]
    [InlineData("USE k; LOGIN ann 'secret';")]
    [InlineData("EXPAND ON\nLOGIN 'ann b' 'secret'")]
    [InlineData("login ann secret;")]
    public void A_password_is_recalled_but_never_saved(string statement)
    {
        var history = Open();
        history.Add("USE a;");
        history.Add(statement);
        Assert.Equal(statement, history.Entries[^1]);
        Assert.Equal("USE a;\n", File.ReadAllText(Saved));
    }

    [Fact]
    public void Only_the_user_can_read_the_file()
    {
        Open().Add("USE a;");
        Assert.Equal((Private, Private | UnixFileMode.UserExecute),
            (File.GetUnixFileMode(Saved), File.GetUnixFileMode(Path.GetDirectoryName(Saved)!)));
        File.SetUnixFileMode(Saved, Private | UnixFileMode.OtherRead);
        Open().Add("USE b;");
        Assert.Equal(Private, File.GetUnixFileMode(Saved));
    }

    [Theory]
    [InlineData(10, History.EntriesMax)]
    [InlineData(2_047, History.FileBytesMax / 2_048)]
    public void The_oldest_statements_make_room(int length, int kept)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Saved)!);
        File.WriteAllLines(Saved, Enumerable.Range(0, 1_500).Select(number => $"{number}".PadLeft(length, '0')));
        var history = Open();
        history.Add("last;");
        history.Add(new string('x', History.EntryBytesMax + 1));

        var lines = File.ReadAllLines(Saved);
        Assert.Equal((kept, "last;"), (lines.Length, lines[^1]));
        Assert.All(lines[..^1], line => Assert.Equal(length, line.Length));
        Assert.InRange(history.Entries.Count, 1, History.EntriesMax);
    }

    [Fact]
    public void A_file_that_cannot_be_written_gives_one_warning()
    {
        var warnings = new List<string>();
        var history = new History(_directory.FullName, warnings.Add);
        history.Add("USE a;");
        history.Add("USE b;");
        Assert.StartsWith($"cannot keep the history in {_directory.FullName}", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(2, history.Entries.Count);
    }

    private History Open()
    {
        var history = new History(Saved, Assert.Fail);
        history.Load();
        return history;
    }
}
