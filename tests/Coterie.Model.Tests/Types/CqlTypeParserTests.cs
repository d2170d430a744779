using Coterie.Model.Types;
using CsCheck;

namespace Coterie.Model.Tests.Types;

public sealed class CqlTypeParserTests
{
    [Theory]
    [InlineData("int", "int")]
    [InlineData("VarChar", "text")]
    [InlineData(" list < int > ", "list<int>")]
    [InlineData("map<text,int>", "map<text, int>")]
    [InlineData("frozen<map<text, list<set<uuid>>>>", "frozen<map<text, frozen<list<frozen<set<uuid>>>>>>")]
    [InlineData("set<frozen<list<text>>>", "set<frozen<list<text>>>")]
    [InlineData("frozen<frozen<list<int>>>", "frozen<list<int>>")]
    [InlineData("tuple<int, list<text>>", "frozen<tuple<int, frozen<list<text>>>>")]
    [InlineData("vector<float,3>", "vector<float, 3>")]
    [InlineData("vector<vector<text,2>,3>", "vector<vector<text, 2>, 3>")]
    public void Type_names_parse_and_print_canonically(string name, string written)
    {
        var type = CqlTypeParser.Parse(name);
        Assert.Equal(written, type.CqlName);
        Assert.Equal(type, CqlTypeParser.Parse(written));
    }

    [Theory]
    [InlineData("")]
    [InlineData("integer")]
    [InlineData("counters")]
    [InlineData("list")]
    [InlineData("list<int")]
    [InlineData("list<int>>")]
    [InlineData("map<int>")]
    [InlineData("frozen<int>")]
    [InlineData("list<list<int>>")]
    [InlineData("int int")]
    [InlineData("<int>")]
    [InlineData("tuple<>")]
    [InlineData("vector<float>")]
    [InlineData("vector<float, 0>")]
    [InlineData("vector<text, 8193>")]
    [InlineData("k.a{x int}")]
    [InlineData("k.\"a\"{}")]
    [InlineData("k.\"a\"{\"\" int}")]
    [InlineData("k.\"a")]
    public void An_invalid_type_name_is_refused(string name) => Assert.Throws<MalformedDataException>(() => CqlTypeParser.Parse(name));

    /// <summary>The definition stored in the metadata describes a user-defined type completely.</summary>
    [Theory]
    [InlineData("shop.\"address\"{\"street\" text, \"phones\" map<text, frozen<shop.\"phone\"{\"country\" int}>>}", "address")]
    [InlineData("frozen<shop.\"The \"\"best\"\"\"{\"a\" int}>", "frozen<\"The \"\"best\"\"\">")]
    public void User_defined_types_are_read_from_their_definition(string definition, string name)
    {
        var type = CqlTypeParser.Parse(definition);
        Assert.Equal((name, definition), (type.CqlName, type.Definition));
        Assert.NotEqual(type, CqlTypeParser.Parse(definition.Replace("int", "bigint", StringComparison.Ordinal)));
    }

    [Fact]
    public void Nesting_is_bounded()
    {
        static string Nested(int depth) => $"frozen<{string.Concat(Enumerable.Repeat("list<", depth))}int{new string('>', depth)}>";
        Assert.Equal("int", ((ListType)CqlTypeParser.Parse(Nested(1))).Element.CqlName);
        Assert.True(CqlTypeParser.Parse(Nested(Limits.NestingMax - 1)).AllowedInKey);
        Assert.Throws<MalformedDataException>(() => CqlTypeParser.Parse(Nested(Limits.NestingMax)));
        Assert.Throws<MalformedDataException>(() => CqlTypeParser.Parse(Nested(100_000)));
    }

    [Fact]
    public void Random_names_are_types_or_refused() =>
        Gen.OneOf("list<", "set<", "map<", "frozen<", "int", "text", ",", ">", " ", "x").Array[0, 12].Select(string.Concat).ForAll(
            name =>
            {
                try
                {
                    var type = CqlTypeParser.Parse(name);
                    Assert.Equal(type, CqlTypeParser.Parse(type.CqlName));
                }
                catch (MalformedDataException)
                {
                    // The only exception that the parser may throw.
                }
            },
            iterations: 20_000);
}
