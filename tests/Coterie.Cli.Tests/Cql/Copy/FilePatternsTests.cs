using Coterie.Cli.Cql.Copy;

namespace Coterie.Cli.Tests.Cql.Copy;

public sealed class FilePatternsTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-patterns-");

    public FilePatternsTests()
    {
        _directory.CreateSubdirectory("day1");
        foreach (var name in "p2.csv p1.csv p10.csv p1.refused.csv .p.csv a,b.txt day1/p.csv".Split(' '))
        {
            File.WriteAllText(Path.Combine(_directory.FullName, name), "");
        }
    }

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("'@*.csv'", "p1.csv p10.csv p2.csv")]
    [InlineData("'@p?.csv'", "p1.csv p2.csv")]
    [InlineData("'@*.refused.csv'", "p1.refused.csv")]
    [InlineData("'@p2.csv, @*/p.csv'", "p2.csv day1/p.csv")]
    [InlineData("'@p2.csv', '@p1.csv'", "p2.csv p1.csv")]
    [InlineData("'@a,b.txt'", "a,b.txt")]
    public void Lists_and_wildcards_name_files(string source, string files) =>
        Assert.Equal(files.Split(' '), Find(source).Select(path => Path.GetRelativePath(_directory.FullName, path)));

    [Theory]
    [InlineData("'@p1.csv, @q*.csv'")]
    [InlineData("'@none/*.csv'")]
    [InlineData("''")]
    public void A_name_without_a_file_is_an_error(string source) => Assert.Throws<FileNotFoundException>(() => Find(source));

    private List<string> Find(string source) => FilePatterns.Find(
        CopyStatement.Parse($"COPY t FROM {source.Replace("@", _directory.FullName + "/", StringComparison.Ordinal)}").Path!);
}
