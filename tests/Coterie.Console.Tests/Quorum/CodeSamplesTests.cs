using Coterie.Quorum;
using Coterie.WebConsole.Quorum;

namespace Coterie.WebConsole.Tests.Quorum;

public sealed class CodeSamplesTests
{
    [Theory]
    [InlineData("CQL", "'dc1': 3, 'dc2': 2}", "CONSISTENCY LOCAL_QUORUM;", "CONSISTENCY EACH_QUORUM;")]
    [InlineData("C#", "read = new RequestOptions { Consistency = Consistency.LocalQuorum }", "{ Consistency = Consistency.EachQuorum }")]
    [InlineData("Java", "DefaultConsistencyLevel.LOCAL_QUORUM)", "DefaultConsistencyLevel.EACH_QUORUM)")]
    [InlineData("Python", "ConsistencyLevel.LOCAL_QUORUM)", "ConsistencyLevel.EACH_QUORUM)")]
    [InlineData("Node.js", "consistencies.localQuorum }", "consistencies.eachQuorum }")]
    [InlineData("Go", "Consistency(gocql.LocalQuorum).", "Consistency(gocql.EachQuorum).")]
    public void Levels_are_spelled_as_each_driver_spells_them(string language, params string[] parts)
    {
        var code = Sample(language, new QuorumWords { Replicas = "3,2", Read = "LOCAL_QUORUM", Write = "EACH_QUORUM" });
        Assert.All(parts, part => Assert.Contains(part, code, StringComparison.Ordinal));
        Assert.DoesNotContain("coterie.required", code, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("C#", "read = new RequestOptions { Replicas = 4 };")]
    [InlineData("Java", ".setCustomPayload(Map.of(\"coterie.required\", ByteBuffer.wrap(\"4\".getBytes())))")]
    [InlineData("Python", "(1,), custom_payload={\"coterie.required\": b\"4\"})")]
    [InlineData("Node.js", "consistencies.quorum, customPayload: { \"coterie.required\": Buffer.from(\"4\") } }")]
    [InlineData("Go", ".CustomPayload(map[string][]byte{\"coterie.required\": []byte(\"4\")})")]
    public void A_replica_count_without_a_named_level_goes_only_into_that_requests_payload(string language, string part)
    {
        var code = Sample(language, new QuorumWords { Replicas = "5", Read = "4", Write = "2" });
        Assert.Contains(part, code, StringComparison.Ordinal);
        var marker = language == "C#" ? "Replicas =" : "coterie.required";
        Assert.Single(code.Split('\n'), line => line.Contains(marker, StringComparison.Ordinal));
    }

    [Fact]
    public void The_CSharp_sample_is_the_program_that_the_package_tests_run()
    {
        using var program = new StreamReader(typeof(CodeSamplesTests).Assembly.GetManifestResourceStream("console-sample.cs")!);

        Assert.Equal(program.ReadToEnd().TrimEnd(), Sample("C#", new QuorumWords { Replicas = "3", Read = "QUORUM", Write = "QUORUM" }));
    }

    private static string Sample(string language, QuorumWords words)
    {
        Assert.True(QuorumQuestion.TryParse(words, out var question, out _));
        return CodeSamples.Of(question!).Single(one => one.Language == language).Code;
    }
}
