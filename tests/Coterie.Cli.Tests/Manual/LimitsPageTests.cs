using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Tests.Manual;

/// <summary>Checks <c>docs/limits.md</c> against the code. <c>limits.txt</c> names the constants of each row.</summary>
public sealed partial class LimitsPageTests
{
    private const string Internal = "(internal)";

    private static readonly string[] Assemblies =
        ["Coterie.Model", "Coterie.Cql", "Coterie.Dynamo", "Coterie.Replica", "Coterie.Server", "Coterie.Clients"];

    private readonly List<string[]> _constants = RepositoryFiles.Records("tests/Coterie.Cli.Tests/Manual/limits.txt");

    [Fact]
    public void Each_row_has_the_values_of_its_constants()
    {
        var types = Assemblies.SelectMany(static name => Assembly.Load(name).GetTypes()).ToLookup(static type => type.Name);
        var inCode = _constants.Where(static row => row[0] != Internal).Select(row => Line(row[0], row[1].Split(' ').Select(ValueOf)));
        var onPage = RepositoryFiles.TableRows("docs/limits.md").Select(static row => Line(row[0], NumbersIn(row[1])));

        Assert.Equal(string.Join('\n', inCode), string.Join('\n', onPage));

        long ValueOf(string constant)
        {
            var (type, name) = constant.Split('.') is [var first, var second] ? (first, second) : ("Limits", constant);
            var field = types[type].Select(one => one.GetField(name, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
                .OfType<FieldInfo>()
                .SingleOrDefault() ?? throw new InvalidOperationException($"There is no constant {constant}");
            return Convert.ToInt64(field.GetValue(null), CultureInfo.InvariantCulture);
        }
    }

    [Theory]
    [InlineData("Coterie.Model.Limits, Coterie.Model", "")]
    [InlineData("Coterie.Dynamo.DynamoLimits, Coterie.Dynamo", "DynamoLimits.")]
    public void Every_limit_has_a_row_or_is_marked_as_internal(string type, string prefix)
    {
        var declared = Type.GetType(type, throwOnError: true)!.GetFields().Select(field => prefix + field.Name);

        Assert.Empty(declared.Except(_constants.SelectMany(static row => row[1].Split(' '))));
    }

    private static string Line(string label, IEnumerable<long> values) => $"{label}: {string.Join(' ', values)}";

    private static IEnumerable<long> NumbersIn(string cell) => Number().Matches(cell).Select(static match =>
        long.Parse(match.Groups[1].Value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture) * match.Groups[2].Value switch
        {
            "KiB" => 1024,
            "MiB" => 1024 * 1024,
            "years" => 365 * 24 * 60 * 60,
            _ => 1,
        });

    [GeneratedRegex(@"(\d(?:,?\d)*) ?(\w*)")]
    private static partial Regex Number();
}
