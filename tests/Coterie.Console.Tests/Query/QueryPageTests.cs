using System.Net;
using System.Net.Sockets;
using Bunit;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Query;

public sealed class QueryPageTests : BunitContext
{
    public QueryPageTests()
    {
        // A port that nothing listens on: it was free a moment ago.
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        Services.AddSingleton(new ConsoleCluster([new ConsoleNode("node1", (IPEndPoint)free.LocalEndpoint, (IPEndPoint)free.LocalEndpoint)]));
        Services.AddSingleton(TimeProvider.System);
        Services.AddSingleton<FirstNode>();
        Services.AddSingleton<Visitor>();
        Services.AddSingleton<ClusterQueries>();
        JSInterop.Setup<int>("coterieQuery.caret", "statement").SetResult(3);
        JSInterop.SetupVoid("coterieQuery.write", _ => true).SetVoidResult();
    }

    [Fact]
    public void Without_a_node_the_page_shows_an_error_and_still_works()
    {
        var page = Render<QueryPage>();
        for (var i = 0; i < 2; i++)
        {
            Run(page, "SELECT 1");
            page.WaitForAssertion(() => Assert.StartsWith("NodeLost No node answers: 127.0.0.1:", page.Find("#problem").TextContent.Trim(), StringComparison.Ordinal));
            page.WaitForAssertion(() => Assert.Equal("Run", page.Find("#run").TextContent));
        }
    }

    [Fact]
    public void A_suggestion_is_chosen_and_taken_by_keyboard()
    {
        var page = Render<QueryPage>();
        page.Find("#statement").Input("sel");
        page.WaitForAssertion(() => Assert.StartsWith("SELECT", page.Find("#suggestion-0").TextContent, StringComparison.Ordinal));
        Assert.False(page.Find("#statement").HasAttribute("aria-activedescendant"));

        page.Find("#statement").KeyDown(new KeyboardEventArgs { Key = "ArrowDown" });
        page.WaitForAssertion(() =>
            Assert.Equal(("suggestion-0", "true"), (page.Find("#statement").GetAttribute("aria-activedescendant"), page.Find("#suggestion-0").GetAttribute("aria-selected"))));
        page.Find("#statement").KeyDown(new KeyboardEventArgs { Key = "Enter" });

        page.WaitForAssertion(() => Assert.Equal("SELECT\n", page.Find(".drawn").TextContent));
        JSInterop.VerifyInvoke("coterieQuery.write");
        Assert.Empty(page.FindAll("#suggestions li"));
        Assert.Equal("SELECT", page.Find(".cql-keyword").TextContent);
    }

    /// <summary>The browser reports the caret after each key, and the report may arrive after an arrow key was pressed.</summary>
    [Fact]
    public void The_selected_suggestion_survives_a_late_update_of_the_list()
    {
        var page = Render<QueryPage>();
        page.Find("#statement").Input("de");
        page.WaitForElement("#suggestion-1");
        var caret = JSInterop.Setup<int>("coterieQuery.caret", "statement");
        page.Find("#statement").Input("des");
        page.Find("#statement").KeyDown(new KeyboardEventArgs { Key = "ArrowDown" });
        page.Find("#statement").KeyDown(new KeyboardEventArgs { Key = "ArrowDown" });
        var chosen = page.Find("[aria-selected=true]").TextContent;
        Assert.StartsWith("DESCRIBE ", chosen, StringComparison.Ordinal);

        caret.SetResult(3);
        page.WaitForState(() => page.FindAll("#suggestions li").Count == 1);
        Assert.Equal(chosen, page.Find("[aria-selected=true]").TextContent);
        page.Find("#statement").KeyDown(new KeyboardEventArgs { Key = "Enter" });
        page.WaitForAssertion(() => Assert.Equal("DESCRIBE\n", page.Find(".drawn").TextContent));
    }

    [Fact]
    public void Typed_text_is_never_rendered_as_markup()
    {
        var page = Render<QueryPage>();
        page.Find("#statement").Input("<img src=x>");
        Assert.Empty(page.FindAll("img"));
        Assert.Equal("<img src=x>\n", page.Find(".drawn").TextContent);
    }

    [Fact]
    public void The_replica_report_is_drawn_to_scale()
    {
        var vote = new QueryVote(2,
        [
            new ReplicaVote("1", "127.0.0.1:9042", true, "data", 1_000, 1_700_000_000_000_000, false, false, Leads: true, Behind: 0),
            new ReplicaVote("2", "127.0.0.2:9042", true, "digest", 4_000, 1, true, true, Leads: false, Behind: 3),
            new ReplicaVote("3", "127.0.0.3:9042", false, "none", null, null, false, false),
        ]);
        var picture = Render<VotePicture>(parameters => parameters.Add(static one => one.Vote, vote));

        Assert.Contains("2 of 3 replicas were asked. 2 answers were needed; 2 arrived.", picture.Markup, StringComparison.Ordinal);
        Assert.Equal(("75", "300"), (picture.Find(".bar-fresh").GetAttribute("width"), picture.Find(".bar-stale").GetAttribute("width")));
        var replicas = picture.FindAll("li").Select(static one => string.Join(',', one.QuerySelectorAll(".chip").Select(static chip => chip.TextContent))).ToList();
        Assert.Equal(["leads,not behind", "stale,repaired,behind by up to 3", ""], replicas);
        Assert.Contains("2023-11-14 22:13:20.000 UTC", picture.Markup, StringComparison.Ordinal);
        Assert.Contains("not asked", picture.FindAll("li")[2].TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false, null)]
    [InlineData(true, true, "The read returned it, and copied it to A and C. That is read repair.")]
    [InlineData(true, false, "The read returned it without waiting for a repair.")]
    public void A_lone_newer_replica_is_said_to_win(bool stale, bool repaired, string? outcome)
    {
        var vote = new QueryVote(3, [.. "CBA".Select(name =>
            new ReplicaVote($"{name}", null, true, "data", 1, 1, stale && name != 'B', repaired && name != 'B'))]);
        var picture = Render<VotePicture>(parameters => parameters.Add(static one => one.Vote, vote));
        Assert.Equal(
            outcome is null ? null
                : $"The replicas disagreed: A and C had missed a write. The newest write wins, even if only one replica has it. {outcome}",
            picture.FindAll(".disagreed").SingleOrDefault()?.TextContent);
    }

    [Theory]
    [InlineData(2, 1, false, "1 of 1 replica was asked. 2 answers were needed; 1 arrived. A stored hint also counted.")]
    [InlineData(1, 1, false, "1 of 1 replica was asked. 1 answer was needed; 1 arrived.")]
    [InlineData(1, 3, false, "This sums up 3 requests, one per partition or range. 1 answer was needed for each. 1 of 1 node was asked; 1 answered.")]
    [InlineData(1, 1, true, "1 of 1 replica was asked. 1 answer was needed; 0 arrived. A stored hint also counted.")]
    public void The_replica_report_summarizes_the_required_responses(int required, int parts, bool isSilent, string summary)
    {
        var vote = new QueryVote(required, [new ReplicaVote("1", "127.0.0.1:9042", true, "write", isSilent ? null : 1_000, null, false, false)], parts);
        Assert.Equal(summary, Render<VotePicture>(parameters => parameters.Add(static one => one.Vote, vote)).Find("p").TextContent);
    }

    [Fact]
    public void Nodes_have_their_names_and_one_without_a_name_has_its_address()
    {
        var (first, second) = (IPEndPoint.Parse("127.0.0.1:9042"), IPEndPoint.Parse("127.0.0.2:9042"));
        Services.AddSingleton(new ConsoleCluster([new ConsoleNode("node1", first, first), new ConsoleNode("node2", second, second)]));
        var vote = new QueryVote(2, [.. new[] { "127.0.0.2:9042", "127.0.0.9:9042", null }.Select(static address => new ReplicaVote("id", address, true, "data", 1, null, false, false))]);

        var picture = Render<VotePicture>(parameters => parameters.Add(static one => one.Vote, vote));
        var table = Table(new QueryAnswer("127.0.0.1:9042", 1, null, [], null, [], null));

        Assert.Equal(["node2", "127.0.0.9:9042", "id"], picture.FindAll(".who b").Select(static name => name.TextContent));
        Assert.StartsWith("node1 answered in ", table.Find("p").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Values_are_text_and_long_ones_are_cut_until_they_are_asked_for()
    {
        var table = Table(AnswerOf("<b>x</b>", new string('y', 600), "bell\a"));
        Assert.Empty(table.FindAll("td b"));
        Assert.Equal(["<b>x</b>", $"{new string('y', 500)}…", "bell\\x07"], table.FindAll(".value").Select(static one => one.TextContent));
        Assert.NotNull(table.Find("#next-page"));

        Assert.Equal("Show all 600 characters", table.Find("td button").TextContent);
        table.Find("td button").Click();
        Assert.Equal(new string('y', 600), table.FindAll(".value")[1].TextContent);

        table.Render(parameters => parameters.Add(static one => one.Answer, AnswerOf("", new string('z', 600))));
        Assert.EndsWith("z…", table.FindAll(".value")[1].TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 1, 1L, null)]
    [InlineData("2min", 2, null, "This was an ordinary read at QUORUM. Its node could not answer alone within the accepted age of 2min."
        + " Scans, index reads, serial reads and leader-based tables ignore the age.")]
    [InlineData("2min", 1, 30_001L, "One replica answered alone, within the accepted age of 2min. "
        + "The answer has every write that a read at QUORUM was certain to see 31 seconds ago.")]
    [InlineData("2min", 2, 1_000L, "One replica answered alone for some of the partitions, within the accepted age of 2min. "
        + "The answer has every write that a read at QUORUM was certain to see 1 second ago.")]
    public void A_read_that_accepts_an_age_says_which_way_it_took(string? age, int asked, long? stalenessMs, string? way)
    {
        var replicas = Enumerable.Repeat(new ReplicaVote("1", null, true, "data", 1, null, false, false), asked);
        var answer = AnswerOf("v") with { Vote = new QueryVote(asked, [.. replicas], StalenessMs: stalenessMs) };
        var request = new QueryRequest("SELECT", "QUORUM", MaxStaleness: age);
        Assert.Equal(way, ReadWaySentence.Of(request, answer));
        Assert.Null(ReadWaySentence.Of(request, answer with { Columns = null }));
    }

    [Fact]
    public void A_leader_that_answers_alone_is_not_said_to_have_stored_a_hint()
    {
        var vote = new QueryVote(2, [new ReplicaVote("1", null, true, "write", 1, null, false, false, Leads: true)]);
        var picture = Render<VotePicture>(parameters => parameters.Add(static one => one.Vote, vote));
        Assert.EndsWith("1 arrived. The leader answered for its majority.", picture.Find("p").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_statement_that_is_submitted_while_another_runs_is_said_not_to_have_been_sent()
    {
        // The node never answers, and the clock stands still.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = (IPEndPoint)silent.LocalEndpoint;
        Services.AddSingleton(new ConsoleCluster([new ConsoleNode("node1", address, address)]));
        Services.AddSingleton<TimeProvider>(new FakeTimeProvider());
        var page = Render<QueryPage>();

        Run(page, "SELECT 1");
        Run(page, "SELECT 1");
        Assert.Empty(page.FindAll("#turned-away"));
        Run(page, "SELECT 2");
        Assert.Contains("was not sent", page.Find("#turned-away").TextContent, StringComparison.Ordinal);
    }

    private static void Run(IRenderedComponent<QueryPage> page, string statement) =>
        page.Find("#ask").SubmitFields(("statement", statement), ("level", "ONE"));

    private static QueryAnswer AnswerOf(params string[] values) =>
        new("n", 1, [new QueryColumn("v", "text", false)], [.. values.Select(static value => new[] { value })], "AAAA", [], null);

    private IRenderedComponent<ResultTable> Table(QueryAnswer answer) => Render<ResultTable>(parameters => parameters
        .Add(static one => one.Request, new QueryRequest("SELECT", "ONE"))
        .Add(static one => one.Answer, answer)
        .Add(static one => one.Page, 1));
}
