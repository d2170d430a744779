using System.Collections.Immutable;
using System.Text;
using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;
using Coterie.Cql.TextSearch;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Tests;

/// <summary>Tests text analysis in indexes. The expected results are those of Apache Cassandra 5.0.</summary>
public sealed class TextAnalysisTests
{
    private const string Standard = "analyzer_class=a.StandardAnalyzer";

    [Theory]
    [InlineData("The quick  brown fox", "The|quick|brown|fox")]
    [InlineData("don't e-mail me_too: C#, a.b a,b", "don't|e|mail|me_too|C|a.b|a|b")]
    [InlineData("3.14 1,000; 5,a x1 1x", "3.14|1,000|5|a|x1|1x")]
    [InlineData("日本 テスト e\u0301te\u0301", "日|本|テスト|e\u0301te\u0301")]
    [InlineData("- _ # ", "")]
    [InlineData("end.", "end")]
    public void Text_is_split_at_Unicode_word_boundaries(string text, string expected) => Assert.Equal(expected, string.Join('|', TextWords.Of(text)));

    [Theory]
    [InlineData("run running runs", "run")]
    [InlineData("happy happiness", "happi")]
    [InlineData("hope hoping hoped", "hope")]
    [InlineData("hop hopping hopped", "hop")]
    [InlineData("nation nations", "nation")]
    [InlineData("national nationally", "nation")]
    [InlineData("generous generously", "generous")]
    [InlineData("generalization generalize", "general")]
    [InlineData("community communities", "communiti")]
    [InlineData("agree agreed agreeing", "agre")]
    [InlineData("cries cry cried", "cri")]
    [InlineData("ties tie", "tie")]
    [InlineData("enjoy enjoyed", "enjoy")]
    [InlineData("sky skies", "sky")]
    [InlineData("bob's bob", "bob")]
    [InlineData("succeed succeeds", "succeed")]
    [InlineData("electricity electrical electric", "electr")]
    [InlineData("it", "it")]
    public void Related_English_words_have_the_same_stem(string words, string stem) => Assert.All(words.Split(' '), word => Assert.Equal(stem, EnglishStems.Of(word)));

    [Theory]
    [InlineData(Standard + " tokenization_enable_stemming=true", "hopping for joy", "hops", true)]
    [InlineData(Standard, "Blue Moon rising", "Moon", true)]
    [InlineData(Standard, "Blue Moon rising", "moon", false)]
    [InlineData(Standard + " tokenization_normalize_lowercase=true", "Blue Moon rising", "MOON", true)]
    [InlineData(Standard, "Blue Moon rising", "%oon ris%", true)]
    [InlineData(Standard, "Blue Moon rising", "%oon set%", false)]
    [InlineData("analyzed=true", "Blue Moon", "Blue", true)]
    [InlineData("analyzer_class=a.DelimiterAnalyzer delimiter=/", "usr/local/bin", "local", true)]
    [InlineData("analyzer_class=a.DelimiterAnalyzer", "usr/local,bin", "usr/local", true)]
    [InlineData("analyzer_class=a.NonTokenizingAnalyzer case_sensitive=false", "Blue Moon", "blue moo%", true)]
    [InlineData("analyzer_class=a.NonTokenizingAnalyzer normalize_uppercase=true", "Blue Moon", "%E MOO%", true)]
    [InlineData("case_sensitive=false", "Blue Moon", "blue%", false)]
    [InlineData("analyzer_class=a.NoOpAnalyzer", "Blue Moon", "Blue%", true)]
    public void A_LIKE_pattern_is_matched_with_the_analyzer_of_its_index(string options, string text, string pattern, bool expected)
    {
        var values = options.Split(' ').Select(static option => option.Split('=')).ToImmutableSortedDictionary(static option => option[0], static option => option[1], StringComparer.Ordinal);
        var index = new IndexSchema("i", "c", IndexTarget.Values, default, "SASIIndex", values.Add("mode", "CONTAINS"));
        var column = new ColumnSchema("c", ColumnKind.Regular, NativeType.Text, 0, false, default);
        var part = KeyPart.Equal(column, new ConstantTerm(NativeType.Text, Encoding.UTF8.GetBytes(pattern)));
        Assert.Equal(expected, TextFilter.Of(index, ComparisonOperator.Like, "c", part, new TermContext(Values.Bind()))!.Holds(Encoding.UTF8.GetBytes(text)));
    }

    [Theory]
    [InlineData("CREATE CUSTOM INDEX ON texts (l) USING 'SASIIndex'", "complex columns")]
    [InlineData("CREATE CUSTOM INDEX ON texts (k) USING 'SASIIndex'", "partition key")]
    [InlineData("CREATE CUSTOM INDEX ON texts (v) USING 'SASIIndex' WITH OPTIONS = {'mode': 'FAST'}", "FAST")]
    [InlineData("CREATE CUSTOM INDEX ON texts (v) USING 'SASIIndex' WITH OPTIONS = {'mode': 'SPARSE'}", "SPARSE")]
    [InlineData("CREATE CUSTOM INDEX ON texts (v) USING 'SASIIndex' WITH OPTIONS = {'analyzer_class': 'x.Y'}", "'Y'")]
    [InlineData("CREATE CUSTOM INDEX ON texts (n) USING 'SASIIndex' WITH OPTIONS = {'analyzer_class': 'x.StandardAnalyzer'}", "type int")]
    [InlineData("CREATE CUSTOM INDEX ON texts (v) USING 'SASIIndex' WITH OPTIONS = {'analyzed': 'true', 'tokenization_skip_stop_words': 'true'}", "stop_words")]
    [InlineData("CREATE CUSTOM INDEX ON texts (v) USING 'SASIIndex' WITH OPTIONS = {'analyzed': 'true', 'tokenization_enable_stemming': 'true', 'tokenization_locale': 'fr'}", "English")]
    public void An_invalid_SASI_index_is_a_configuration_error(string text, string named)
    {
        var db = new Database();
        db.Create("CREATE TABLE texts (k int, v text, n int, l list<int>, PRIMARY KEY (k, v))");
        Assert.Contains(named, Assert.Throws<CqlConfigurationException>(() => db.Compile(text)).Message, StringComparison.Ordinal);
    }
}
