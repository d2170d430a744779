using Coterie.Model.Consistency;
using Coterie.Quorum.Reports;
using Coterie.Quorum.Staleness;

namespace Coterie.Quorum.Tests.Staleness;

public sealed class WarsSimulationTests
{
    private const int Trials = 400_000;

    /// <summary>Expected values for N = 3 from Bailis et al., VLDB 2012, §5.3 and §5.4. The paper fitted its tails, so ours differ by up to 20 %.</summary>
    [Theory]
    [InlineData("lnkd-ssd", "1", "1", null, 1.85)]
    [InlineData("lnkd-disk", "1", "1", 0.439, 45.5)]
    [InlineData("ymmr", "1", "1", null, 1364.0)]
    [InlineData("ymmr", "2", "1", null, 202.0)]
    public void Results_approximate_the_published_figures(string model, string read, string write, double? seenAtOnce, double seenWithin)
    {
        var result = Run("3", read, write, model);
        Assert.Equal(seenWithin, result.SeenWithin(.999), seenWithin * 0.2);
        if (seenAtOnce is { } chance)
        {
            Assert.Equal(chance, result.SeenAfter(0), 0.01);
        }
    }

    /// <summary>
    /// The expected values come from another implementation, with as many trials: the chance of seeing a write at once, the time until 99.9 % of reads see it,
    /// and the 99.9th percentile read and write latencies. Both implementations only estimate a percentile, so the test checks the share of our trials
    /// below the expected percentile. Whatever the distribution, each implementation adds a standard error of √(0.999 · 0.001 / 400,000) to that share.
    /// The tolerance, 0.00035, is five combined standard errors.
    /// </summary>
    [Theory]
    [InlineData("lnkd-ssd", "1", "1", 0.9731, 1.9399, 0.6621, 0.6513)]
    [InlineData("lnkd-ssd", "2", "1", 0.9994, 0, 1.6439, 0.6561)]
    [InlineData("lnkd-ssd", "1", "2", 0.9785, 1.9030, 0.6516, 1.6304)]
    [InlineData("lnkd-ssd", "2", "2", 1, 0, 1.6404, 1.6281)]
    [InlineData("lnkd-disk", "1", "1", 0.4365, 53.6675, 0.6603, 10.9788)]
    [InlineData("lnkd-disk", "2", "1", 0.7623, 14.2001, 1.6282, 10.9867)]
    [InlineData("lnkd-disk", "1", "2", 0.7119, 48.6289, 0.6523, 20.6452)]
    [InlineData("lnkd-disk", "2", "2", 1, 0, 1.644, 20.8065)]
    [InlineData("ymmr", "1", "1", 0.8872, 1455.6884, 5.5894, 10.9104)]
    [InlineData("ymmr", "2", "1", 0.99, 206.6909, 31.3547, 11.3604)]
    [InlineData("ymmr", "1", "2", 0.9165, 1425.5837, 5.6103, 437.4433)]
    [InlineData("ymmr", "2", "2", 1, 0, 33.0053, 420.5191)]
    public void Results_match_an_independent_implementation(string model, string read, string write, double seenAtOnce, double seenWithin, double readLatency, double writeLatency)
    {
        var result = Run("3", read, write, model);
        Assert.Equal(seenAtOnce, result.SeenAfter(0), 0.005);
        Assert.Equal(.999, seenWithin == 0 ? Math.Min(.999, result.SeenAfter(0)) : result.SeenAfter(seenWithin), 0.00035);
        Assert.Equal(.999, result.ReadsWithin(readLatency), 0.00035);
        Assert.Equal(.999, result.WritesWithin(writeLatency), 0.00035);
    }

    /// <summary>
    /// Only the write's delivery takes time, and it is memoryless: at time t after the W-th replica has the write, each of the others is
    /// still missing it with probability exp(−t/mean). A read asks any R replicas.
    /// </summary>
    [Theory]
    [InlineData(3, 1, 1)]
    [InlineData(5, 2, 1)]
    [InlineData(9, 3, 2)]
    public void A_write_that_spreads_exponentially_is_seen_as_the_formula_says(int replicas, int read, int write)
    {
        var result = Run($"{replicas}", $"{read}", $"{write}", "w=exp(10);ars=0");
        for (var t = 0.0; t <= 40; t += 5)
        {
            var expected = 1 - ExpectedMiss(replicas, read, write, Math.Exp(-t / 10));
            Assert.Equal(expected, result.SeenAfter(t), 0.004);
        }

        // At t = 0 the read set and the write set are independent random sets.
        Assert.Equal(1 - QuorumMath.MissesBlindly(replicas, read, write), result.SeenAfter(0), 0.004);
    }

    [Fact]
    public void The_last_of_three_exponential_writes_is_as_late_as_the_formula_says()
    {
        var result = Run("3", "1", "ALL", "w=exp(10);ars=0");
        foreach (var share in new[] { .5, .9, .99 })
        {
            // (1 − exp(−t/10))³ = share.
            var exact = -10 * Math.Log(1 - Math.Pow(share, 1.0 / 3));
            Assert.Equal(exact, result.WritePercentile(share), exact * 0.02);
        }
    }

    [Theory]
    [InlineData("3", "QUORUM", "QUORUM")]
    [InlineData("5", "1", "5")]
    [InlineData("9", "4", "6")]
    [InlineData("3,3", "LOCAL_QUORUM", "LOCAL_QUORUM")]
    [InlineData("3,3", "LOCAL_QUORUM", "EACH_QUORUM")]
    [InlineData("3,2,2", "QUORUM", "QUORUM")]
    public void Overlapping_quorums_never_give_a_stale_read(string replicas, string read, string write)
    {
        foreach (var model in DelayModel.Known)
        {
            Assert.Equal(1, Run(replicas, read, write, model.Name, remote: 20).SeenAfter(0));
        }
    }

    [Fact]
    public void Requests_to_another_data_centre_take_the_configured_delay()
    {
        var each = Run("3,3", "EACH_QUORUM", "EACH_QUORUM", "wars=1", remote: 75);
        Assert.Equal((152, 152), (each.ReadPercentile(.5), each.WritePercentile(.5)));
        var local = Run("3,3", "LOCAL_QUORUM", "LOCAL_QUORUM", "wars=1", remote: 75);
        Assert.Equal((2, 2), (local.ReadPercentile(.5), local.WritePercentile(.5)));

        // Write in dc1, read in dc2: the write travels for 76 ms and is acknowledged after 2. The read takes 1 ms to arrive.
        var across = Run("3,3", "LOCAL_QUORUM", "LOCAL_QUORUM", "wars=1", remote: 75, readFrom: "dc2");
        Assert.Equal(73, across.SeenWithin(.999));
        Assert.Equal((0, 1), (across.SeenAfter(72.9), across.SeenAfter(73)));
    }

    [Fact]
    public void ANY_behaves_like_ONE_when_no_node_is_down()
    {
        var any = Run("3", "ONE", "ANY", "ymmr");
        var one = Run("3", "ONE", "ONE", "ymmr");
        Assert.Equal(one.SeenWithin(.99), any.SeenWithin(.99));
    }

    [Fact]
    public void Measured_delays_make_a_model_too()
    {
        var measured = new SampledDelay([1, 1, 1, 9]);
        var layout = ReplicaLayout.Of(1);
        var one = new RequestQuorum(layout, new ReplicaRequirement(RequirementScope.Anywhere, 1));
        var result = new WarsSimulation(new DelayModel("measured", "", measured, measured, measured, measured), one, one).Run(Trials, 3);

        // The round trip is 1 + 1 in nine cases out of sixteen, 1 + 9 in six, and 9 + 9 in one.
        Assert.Equal((2, 10, 18), (result.ReadPercentile(.56), result.ReadPercentile(.57), result.ReadPercentile(.94)));
    }

    [Fact]
    public void The_model_reproduces_the_measured_round_trips()
    {
        // Reads usually take 2 ms, so an acknowledgement takes 1 ms. Delivery is the rest of a write's round trip (3 or 9 ms), but at least half of it.
        var model = DelayModel.OfRoundTrips([1, 4, 4, 10], [2, 2, 2, 6], "measured");
        var layout = ReplicaLayout.Of(1);
        var one = new RequestQuorum(layout, new ReplicaRequirement(RequirementScope.Anywhere, 1));
        var result = new WarsSimulation(model, one, one).Run(Trials, 3);

        Assert.Equal((1, 4, 4, 10), (result.WritePercentile(.24), result.WritePercentile(.26), result.WritePercentile(.74), result.WritePercentile(.76)));
        Assert.Equal((2, 2, 6), (result.ReadPercentile(.01), result.ReadPercentile(.74), result.ReadPercentile(.76)));
        Assert.Equal(1, result.SeenAfter(0));
        Assert.Equal(("cluster", "4 samples"), (model.Name, model.Acknowledge.Text));
    }

    [Fact]
    public void The_cluster_model_requires_valid_measurements()
    {
        Assert.Throws<ArgumentException>(static () => DelayModel.OfRoundTrips([], [1], ""));
        Assert.Throws<ArgumentException>(static () => DelayModel.OfRoundTrips([-1], [1], ""));
        Assert.False(QuorumQuestion.TryParse(new QuorumWords { Model = "cluster" }, out _, out var problems));
        Assert.StartsWith("the delays of this cluster are not known", Assert.Single(problems), StringComparison.Ordinal);

        var measured = DelayModel.OfRoundTrips([1], [1], "measured");
        Assert.True(QuorumQuestion.TryParse(new QuorumWords { Model = "Cluster" }, measured, out var question, out _));
        Assert.Equal((measured, "cluster"), (question!.Delays, question.ToWords().Model));
    }

    [Fact]
    public void The_seed_determines_the_result()
    {
        var question = Question("3", "1", "1", "ymmr", 0, null);
        var first = DelayReport.Of(question, 10_000, 1);
        Assert.Equal(first.Curve, DelayReport.Of(question, 10_000, 1).Curve);
        Assert.NotEqual(first.Curve, DelayReport.Of(question, 10_000, 2).Curve);
    }

    [Fact]
    public void The_curve_rises_from_the_first_chance_to_nearly_all()
    {
        var report = DelayReport.Of(Question("3", "1", "1", "lnkd-disk", 0, null), 100_000, 1);
        Assert.Equal(report.SeenAtOnce, report.Curve[0].Seen);
        Assert.Equal((0, 100), (report.Curve[0].Milliseconds, report.Curve[^1].Milliseconds));
        Assert.True(report.Curve[^1].Seen >= .999);
        Assert.Equal(report.Curve.Select(static point => point.Seen).Order(), report.Curve.Select(static point => point.Seen));
    }

    /// <summary>The chance that a read of R replicas misses a write that W have, if each other replica lacks it with the given chance.</summary>
    private static double ExpectedMiss(int replicas, int read, int write, double lacks) =>
        QuorumMath.MissesBlindly(replicas, read, write) * Math.Pow(lacks, read);

    private static WarsResult Run(string replicas, string read, string write, string model, double remote = 0, string? readFrom = null)
    {
        var question = Question(replicas, read, write, model, remote, readFrom);
        return new WarsSimulation(question.Delays, question.Read.Quorum, question.Write.Quorum, question.RemoteMilliseconds).Run(Trials, 42);
    }

    private static QuorumQuestion Question(string replicas, string read, string write, string model, double remote, string? readFrom)
    {
        var words = new QuorumWords { Replicas = replicas, Read = read, Write = write, Model = model, RemoteMilliseconds = $"{remote}", ReadFrom = readFrom };
        Assert.True(QuorumQuestion.TryParse(words, out var question, out var problems), string.Join('\n', problems));
        return question!;
    }
}
