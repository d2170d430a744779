using System.Globalization;
using System.Runtime.CompilerServices;
using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Tests.Transport;

public sealed class VerbTests
{
    [Fact]
    public void Every_verb_is_documented_with_its_connection_class()
    {
        var described = File.ReadAllText(Path.Combine(Path.GetDirectoryName(Here()) ?? "", "../../../docs/formats.md"));
        Assert.All(Enum.GetValues<Verb>(), verb =>
        {
            var name = VerbTable.ConnectionOf(verb) == ConnectionClass.Bulk ? $"**`{verb}`**" : $"`{verb}`";
            Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"{(byte)verb} {name}"), described, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_verb_of_a_later_version_is_an_ordinary_request()
    {
        Assert.Equal(ConnectionClass.Requests, VerbTable.ConnectionOf((Verb)255));
        Assert.False(VerbTable.PassesEpochGate((Verb)255));
    }

    private static string Here([CallerFilePath] string here = "") => here;
}
