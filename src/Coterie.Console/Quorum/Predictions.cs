using Coterie.Model.Threading;
using Coterie.Quorum;
using Coterie.Quorum.Reports;
using Coterie.Quorum.Staleness;

namespace Coterie.WebConsole.Quorum;

/// <summary>
/// Caches latency and staleness predictions, which are deterministic for a question and seed. A page requests one when it is prerendered,
/// again when it becomes interactive, and on every back navigation.
/// </summary>
internal sealed class Predictions
{
    private const int KeptMax = 64;
    private const ulong Seed = 1;

    /// <summary>The limit on trials times replicas. Larger clusters get fewer trials, so that every prediction takes about equally long.</summary>
    private const int TrialsTimesReplicasMax = 900_000;

    private readonly TrackedLock _lock = new();
    private readonly SortedDictionary<string, Prediction> _kept = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = [];

    public Prediction Of(QuorumQuestion question)
    {
        // The key omits dead nodes and availability, which do not affect the model. It adds the description, since all measured models share one name.
        var key = (question.ToWords() with { Dead = "", NodeAvailability = "" }) + question.Delays.Description;
        using (_lock.Enter())
        {
            if (_kept.TryGetValue(key, out var known))
            {
                return known;
            }
        }

        var made = Make(question);
        using (_lock.Enter())
        {
            if (_kept.TryAdd(key, made))
            {
                _order.Enqueue(key);
                if (_order.Count > KeptMax)
                {
                    _kept.Remove(_order.Dequeue());
                }
            }
        }

        return made;
    }

    private static Prediction Make(QuorumQuestion question)
    {
        var trials = Math.Min(DelayReport.UsualTrials, TrialsTimesReplicasMax / question.Layout.Replicas);
        var result = new WarsSimulation(question.Delays, question.Read.Quorum, question.Write.Quorum, question.RemoteMilliseconds).Run(trials, Seed);
        return new Prediction(new QuorumVerdict(question).Promise, DelayReport.Of(question, result), LatencyCurves.Of(result));
    }
}

/// <param name="Promise">The consistency guarantee of the setting that was simulated.</param>
/// <param name="Latency">The curves for the chart; the API returns percentiles instead.</param>
public sealed record Prediction(QuorumPromise Promise, DelayReport Report, LatencyCurves Latency);
