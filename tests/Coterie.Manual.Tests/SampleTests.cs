using Coterie.Cli.Tests.Manual;

namespace Coterie.Manual.Tests;

public sealed class SampleTests : IDisposable
{
    private static readonly string Root = RepositoryFiles.PathOf(".");
    private static readonly string[] Folders = ["docs", "packaging", "samples"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public static TheoryData<string> Pages =>
    [
        .. Folders.SelectMany(static folder => Directory.GetFiles(RepositoryFiles.PathOf(folder), "*.md", SearchOption.AllDirectories))
            .Append(RepositoryFiles.PathOf("README.md"))
            .Where(static file => new SamplePage(file).Blocks.Any())
            .Select(static file => Path.GetRelativePath(Root, file)),
    ];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Pages))]
    public void The_samples_of_a_page_compile(string page)
    {
        var problems = SampleCompiler.Problems(new SamplePage(RepositoryFiles.PathOf(page)));

        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("CS0246", 3, "_ = typeof(CoterieClient);")]
    [InlineData("CS0246", 3, "_ = typeof(ILogger);")]
    [InlineData("CS8600", 3, "string line = Console.ReadLine();")]
    [InlineData("CS1022", 3, "}")]
    [InlineData("CS0103", 6, "Console.WriteLine();", "Missing();")]
    [InlineData("CS0103", 6, "var one = args;", "using System.Text; _ = one;")]
    public void A_mistake_is_reported_with_its_line(string id, int line, params string[] blocks)
    {
        var problem = Assert.Single(SampleCompiler.Problems(Write("page.md", "", blocks)));

        Assert.Equal((id, line), (problem.Id, problem.Location.GetMappedLineSpan().StartLinePosition.Line + 1));
    }

    [Fact]
    public void A_page_that_continues_another_needs_its_own_using_lines()
    {
        Write("first.md", "", "using System.Text; var text = args[0];");
        var next = Write("next.md", "The example continues [the first](first.md).", "_ = new StringBuilder(text);");

        Assert.Equal("CS0246", Assert.Single(SampleCompiler.Problems(next)).Id);
    }

    [Fact]
    public void A_web_application_can_use_generated_JSON() => Assert.Empty(SampleCompiler.Problems(Write(
        "page.md",
        "",
        "using System.Text.Json.Serialization; var app = WebApplication.CreateSlimBuilder(args).Build();",
        """app.MapGet("/", () => Results.Json(new Item(1), Items.Default.Item));""",
        "record Item(int Id); [JsonSerializable(typeof(Item))] partial class Items : JsonSerializerContext;")));

    private SamplePage Write(string name, string introduction, params string[] blocks)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllLines(path, [introduction, .. blocks.Select(static block => $"```csharp\n{block}\n```")]);
        return new SamplePage(path);
    }
}
