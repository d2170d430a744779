using System.Collections;
using System.Text;
using Coterie.Host.Configuration;

namespace Coterie.Host.Tests;

/// <summary>Tests the configuration file as different editors save it.</summary>
public sealed class ConfigurationEncodingTests : IDisposable
{
    private const string Json = """
        {
          "Cql": { "Address": "127.0.0.1:9042" }, "Peer": { "Address": "127.0.0.1:7000" }, "Admin": { "Address": "127.0.0.1:9180" },
          "ClusterName": "café", // A comment is allowed, and so is a last comma.
          "DataDirectory": "/data", "InitialNodes": [ "127.0.0.1:7000" ],
        }
        """;

    private readonly string _file = Path.GetTempFileName();
    private readonly List<string> _problems = [];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-32", true)]
    [InlineData("utf-32BE", true)]
    public void Unicode_is_read(string name, bool hasByteOrderMark)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] mark = hasByteOrderMark ? encoding.GetPreamble() : [];
        Assert.Equal("café", Read([.. mark, .. encoding.GetBytes(Json)])?.ClusterName);
    }

    [Fact]
    public void A_legacy_encoding_is_refused_with_its_line()
    {
        Assert.Null(Read(Encoding.Latin1.GetBytes(Json)));
        Assert.Equal([$"{_file}: line 3: the text is not valid UTF-8; save the file as UTF-8"], _problems);
    }

    [Fact]
    public void Half_a_surrogate_pair_is_refused_in_UTF16()
    {
        var bytes = Encoding.Unicode.GetBytes(Json);
        bytes[(2 * Json.IndexOf('é', StringComparison.Ordinal)) + 1] = 0xD8;
        Assert.Null(Read([.. Encoding.Unicode.Preamble, .. bytes]));
        Assert.Equal([$"{_file}: line 3: the text is not valid UTF-16; save the file as UTF-8"], _problems);
    }

    [Theory]
    [InlineData("café", "line 3: 'c' is an invalid start of a value.")]
    [InlineData("\"\\ud800\"", "surrogate")]
    [InlineData("\"a\", \"ClusterName\": \"b\"", "duplicate key")]
    public void A_syntax_error_is_one_problem(string clusterName, string problem)
    {
        Assert.Null(Read(Encoding.UTF8.GetBytes(Json.Replace("\"café\"", clusterName, StringComparison.Ordinal))));
        Assert.Contains(problem, Assert.Single(_problems), StringComparison.Ordinal);
        Assert.DoesNotContain("LineNumber", _problems[0], StringComparison.Ordinal);
    }

    private HostOptions? Read(byte[] content)
    {
        File.WriteAllBytes(_file, content);
        return HostOptionsReader.Read(_file, new Hashtable(), [], _problems, out _);
    }
}
