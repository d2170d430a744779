using Coterie.Cli.Snapshots;
using Coterie.Cli.Tests.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Snapshots;

public sealed class DeclareRollbackTests
{
    private static readonly Dictionary<string, Func<StatusReport, StatusReport?>> States = new()
    {
        ["old"] = static report => report with { OldDisk = true, OldDiskKind = "Old" },
        ["silent"] = static _ => null,
        ["abandoned"] = static report => report with { OldDisk = true, OldDiskKind = "Abandoned" },
        ["ahead"] = static report => report with { Epoch = 2 },
        ["disputed"] = static report => report with { DisputedWith = ["a"] },
    };

    [Theory]
    [InlineData("old", false, "^$")]
    [InlineData("silent", true, "^no answer from b")]
    [InlineData("abandoned", true, "already recorded")]
    [InlineData("ahead", false, "different versions of the schema")]
    [InlineData("ahead", true, "^$")]
    [InlineData("disputed", false, "contradicts another")]
    [InlineData("disputed", true, "^$")]
    public void Stores_that_may_not_belong_together_must_be_named(string state, bool areNamed, string problem)
    {
        var (first, second) = (TestViews.Peer("a", up: true), TestViews.Peer("b", up: true));
        var status = new StatusReport("test", "", 1, "a", 1, true, 1, 1, [first, second]);

        Assert.Matches(problem, DeclareRollbackCommand.Problem([(first, status), (second, States[state](status))], areNamed) ?? "");
    }
}
