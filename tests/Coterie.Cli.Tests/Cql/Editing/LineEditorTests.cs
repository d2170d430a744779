using System.Text;
using Coterie.Cli.Cql;
using Coterie.Cli.Cql.Editing;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Tests.Cql.Editing;

public sealed class LineEditorTests : IDisposable
{
    private const string Up = "\e[A";
    private const string Down = "\e[B";
    private const string Left = "\e[D";
    private const string Backspace = "\u007f";
    private const string Home = "\u0001";
    private const string Search = "\u0012";

    private static readonly Completion Completion = new(SchemaNames.Of([["shop", "cart", "item"], ["shop", "cards", "id"]], []), "shop");

    private readonly StringWriter _screen = new();

    public void Dispose() => _screen.Dispose();

    [Theory]
    [InlineData("a\rb;\r", "a\nb;")]
    [InlineData("a\r\nb;\r\n", "a\nb;")]
    [InlineData($"a(){Left}1\r;\r", "a(1)\n;")]
    [InlineData($"ab;{Left}{Left}\e\r\r", "a\nb;")]
    [InlineData($"a\rbc{Up}x\e[F{Down}\u0005;\r", "ax\nbc;")]
    [InlineData($"a\r{Backspace}b;\r", "ab;")]
    [InlineData($"a😀e\u0301{Backspace}{Left}茶\u0005;\r", "a茶😀;")]
    [InlineData($"one two\u0017{Home}\u0019 \u0005;\r", "two one ;")]
    [InlineData("one two;\e[1;5D\ed\e[3~;\r", "one ;")]
    [InlineData($"ab;{Home}\u0004\e[15~\r", "b;")]
    [InlineData("\e[200~a\t1;\rb;\r\e[201~\r", "a\t1;\nb;\n")]
    [InlineData("a\rb\u0003", "")]
    [InlineData("\u0004", null)]
    [InlineData("DROP TABLE unfinished;", null)]
    public async Task Keys_edit_a_statement_of_several_lines(string keys, string? expected) =>
        Assert.Equal(expected, await ReadAsync(keys));

    [Theory]
    [InlineData($"{Up}\r", "third Tea;")]
    [InlineData($"{Up}{Up}\r", "second\nline;")]
    [InlineData($"{Up}{Up}{Up}{Up}\r", "first tea;")]
    [InlineData($"{Up}{Up}{Left}{Up}{Home}x\r", "xsecond\nline;")]
    [InlineData($"draft;{Up}{Up}{Down}{Down}{Down}\r", "draft;")]
    [InlineData($"{Search}tea\r", "third Tea;")]
    [InlineData($"{Search}tea{Search}{Search}\r", "first tea;")]
    [InlineData($"{Search}line{Home}x\r", "second\nxline;")]
    [InlineData($"{Search}ir{Backspace}{Backspace}sec\r", "second\nline;")]
    [InlineData($"draft;{Search}tea\u0007\r", "draft;")]
    [InlineData($"{Search}tea\u0003", "")]
    public async Task Whole_statements_are_recalled_and_searched(string keys, string expected) =>
        Assert.Equal(expected, await ReadAsync(keys, "first tea;", "second\nline;", "third Tea;"));

    [Fact]
    public async Task Tab_inserts_the_common_prefix_and_then_lists_the_choices()
    {
        Assert.Equal("SELECT * FROM cart WHERE item ;", await ReadAsync("sel\t* \tc\t\tt\tw\t\t;\r"));
        Assert.Contains("\ncards  cart\n", _screen.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_paste_keeps_characters_that_span_two_reads()
    {
        var text = string.Concat(Enumerable.Repeat("茶😀", 5_000)) + ";";
        Assert.Equal(text, await ReadAsync($"\e[200~{text}\e[201~\r"));
    }

    [Fact]
    public async Task A_paste_over_the_limit_is_refused_whole()
    {
        Assert.Equal("a;", await ReadAsync($"a\e[200~{new string('x', LineEditor.LengthMax + 100)}\e[201~;\r"));
        Assert.Contains("Nothing was inserted", _screen.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The window is 10 columns wide and 3 rows tall.</summary>
    [Theory]
    [InlineData("abc", 1, "> abc \r\e[3C")]
    [InlineData("12345678", 8, "> 12345678 \r")]
    [InlineData("123456789", 0, "> 123456789 \r\e[1A\e[2C")]
    [InlineData("1234567茶x", 8, "> 1234567茶x \r\e[2C")]
    [InlineData("\a", 1, "> \\x07 \r\e[6C")]
    [InlineData("a\nb\nc\nd", 7, "   ... b \n   ... c \n   ... d \r\e[8C")]
    [InlineData("a\nb\nc\nd", 0, "> a \n   ... b \n   ... c \r\e[2A\e[2C")]
    public void The_cursor_is_placed_by_cells_within_the_window(string text, int cursor, string drawn)
    {
        new EditorScreen(_screen, static () => (10, 3), isDumb: false).Draw("> ", text, cursor);
        Assert.Equal("\r\e[J" + drawn, _screen.ToString());
    }

    [Fact]
    public void A_dumb_terminal_gets_no_escape_sequences()
    {
        var screen = new EditorScreen(_screen, static () => (80, 24), isDumb: true);
        screen.MarkPastes(true);
        screen.Draw("> ", "ab", 2);
        screen.Finish("> ", "ac");
        Assert.Equal("> ab\b \bc\n", _screen.ToString());
    }

    private async Task<string?> ReadAsync(string keys, params string[] earlier)
    {
        var history = new History(path: null, Assert.Fail);
        Array.ForEach(earlier, history.Add);
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(keys));
        var editor = new LineEditor(
            new Keyboard(input),
            new EditorScreen(_screen, static () => (80, 24), isDumb: false),
            history,
            static text => InteractiveShell.Split(text) is not null,
            static (text, cursor) => Task.FromResult(Completion.All(text, cursor)));
        return await editor.ReadAsync("> ");
    }
}
