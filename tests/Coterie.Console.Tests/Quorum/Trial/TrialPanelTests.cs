using Bunit;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Quorum;
using Coterie.WebConsole.Quorum.Trial;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

public sealed class TrialPanelTests : BunitContext
{
    private readonly FakeTimeProvider _time = new();
    private readonly FakeTrialService _service = new();

    public TrialPanelTests()
    {
        Services.AddSingleton(new ConsoleCluster([]));
        Services.AddSingleton<Predictions>();
        Services.AddSingleton<TimeProvider>(_time);
        Services.AddSingleton<ITrialService>(_service);
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
    }

    [Fact]
    public void A_trial_uses_the_pages_settings()
    {
        var page = Open("?r=1");
        page.Find("#trials").Change("300");
        page.Find("#trial-start").Click();
        page.Find("#trial-measure").Click();
        Assert.Equal(["1 QUORUM 300", "1 QUORUM 0"], _service.Asked);
    }

    [Fact]
    public void A_refused_trial_shows_its_reason_and_the_page_still_works()
    {
        _service.Refusal = new TrialRefusal("N is 5 in dc1, which has 3 nodes.");
        var page = Open("?n=5");
        page.Find("#trial-start").Click();
        Assert.Equal(_service.Refusal.Reason, page.Find("#trial-refusal").TextContent);
        page.Find("#r-count").Input("1");
        Assert.Equal("Eventual", page.Find(".promise").TextContent);
        Assert.Empty(page.FindAll("#trial-refusal"));
    }

    [Fact]
    public void The_error_of_a_finished_trial_is_shown_only_with_its_setting()
    {
        var done = Trials.Look(TrialPhase.Done);
        _service.Shown = done with { Snapshot = done.Snapshot with { Problem = "node3 was lost." } };
        var page = Open("?r=1&w=1");
        Assert.Equal("node3 was lost.", page.Find("#trial-problem").TextContent);
        page.Find("#r-count").Input("2");
        Assert.Empty(page.FindAll("#trial-problem"));
    }

    [Fact]
    public void A_stale_read_is_offered_only_with_a_lab_and_the_page_takes_its_setting()
    {
        Assert.Empty(Open().FindAll("#trial-stale"));
        _service.HasLab = true;
        var page = Open();
        page.Find("details[open] #trial-stale").Click();
        Assert.Equal(["stale"], _service.Asked);
        Assert.Equal("Eventual", page.Find(".promise").TextContent);
        Assert.Equal(
            ["docs/consistency/stale-reads#read-repair", "repair"],
            page.FindAll("#trial-lesson a").Select(static link => link.GetAttribute("href")));
    }

    [Fact]
    public void A_prediction_with_the_delays_of_the_cluster_follows_a_new_measurement()
    {
        var state = QuorumState.FromLink(static key => key == "model" ? "cluster" : "", Trials.Delays);
        var newer = DelayModel.OfRoundTrips([30, 40], [10, 20], "this cluster, measured 12:05:00 UTC");
        state.Measured = newer;
        Assert.Same(newer, state.Question.Delays);
    }

    [Fact]
    public void Measurements_are_drawn_over_the_prediction()
    {
        _service.Shown = Trials.Look(TrialPhase.Done);
        var page = Open("?r=1&w=1");
        var charts = page.FindAll(".trial-charts .chart");
        Assert.Equal(3, charts.Count);
        Assert.All(charts, static chart => Assert.Equal((1, 1), (chart.QuerySelectorAll("svg[role=img] .curve.predicted").Length, chart.QuerySelectorAll("svg[role=img] .curve.measured").Length)));
        Assert.Equal("N = 3, W = 1, R = 1: 100 trials, in ms", page.Find("#trial-figures caption").TextContent);
        Assert.Equal("N = 3, W = 1, R = 1: 10 stale reads out of 100.", page.Find("#trial-sentence").TextContent);

        page.Find("#n-0").Input("5");
        Assert.Equal("That is not the setting above.", page.Find("#trial-other").TextContent);
    }

    [Fact]
    public void A_trial_that_runs_is_followed_until_it_ends_and_can_be_stopped()
    {
        _service.Shown = Trials.Look(TrialPhase.Trying);
        var page = Open();
        Assert.Equal(("50", "100"), (page.Find("#trial-progress").GetAttribute("value"), page.Find("#trial-progress").GetAttribute("max")));
        page.Find("#trial-start").Click();
        page.Find("#trial-stop").Click();
        Assert.Equal(["stop"], _service.Asked);

        _service.Measured = Trials.Delays;
        _service.Shown = Trials.Look(TrialPhase.Done);
        page.WaitForAssertion(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(250));
            Assert.Empty(page.FindAll("#trial-progress"));
        });
        page.WaitForAssertion(() => Assert.Equal("this cluster, measured 12:00:00 UTC", page.Find("#model option[value=cluster]").TextContent));
    }

    [Fact]
    public void The_delays_of_the_cluster_become_the_model_and_a_link_has_it()
    {
        _service.Measured = Trials.Delays;
        _service.Shown = Trials.Look(TrialPhase.Done);
        var page = Open();
        page.Find("#trial-predict").Click();
        Assert.Equal("cluster", page.Find("#model").GetAttribute("value"));
        Assert.Equal("true", page.Find("#trial-predict").GetAttribute("aria-pressed"));

        page = Open("?model=cluster");
        Assert.Empty(page.FindAll("[role=alert]"));
        Assert.Empty(page.FindAll("#own"));
    }

    [Fact]
    public void A_link_with_delays_that_are_not_known_any_more_says_so()
    {
        var page = Open("?r=1&model=cluster");
        Assert.Contains("the delays of this cluster are not known", page.Find("[role=alert]").TextContent, StringComparison.Ordinal);
    }

    private IRenderedComponent<QuorumPage> Open(string query = "")
    {
        var navigation = Services.GetRequiredService<NavigationManager>();
        navigation.NavigateTo(navigation.BaseUri + query);
        return Render<QuorumPage>();
    }
}
