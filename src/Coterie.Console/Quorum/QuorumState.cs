using System.Globalization;
using Coterie.Quorum;
using Coterie.Quorum.Staleness;
using Microsoft.Extensions.Primitives;

namespace Coterie.WebConsole.Quorum;

/// <summary>
/// The user's settings on the quorum page. The question is always valid: invalid input leaves it unchanged and appears in
/// <see cref="Problems"/>. Dependent settings adjust: with fewer replicas, R and W shrink and removed replicas no longer count as dead.
/// </summary>
public sealed class QuorumState
{
    public QuorumState()
    {
        Question = QuorumQuestion.TryParse(new QuorumWords(), out var question, out _) ? question! : throw new InvalidOperationException("The usual question makes no sense.");
    }

    public QuorumQuestion Question { get; private set; }

    /// <summary>Why the last change was rejected, in whole or in part.</summary>
    public IReadOnlyList<QuorumProblem> Problems { get; private set; } = [];

    /// <summary>Whether the last change came from a link, whose valid parameters were still applied.</summary>
    public bool IsFromLink { get; private set; }

    /// <summary>This cluster's measured delays, selectable as a model; null if not measured.</summary>
    /// <remarks>A question that uses them follows a new measurement, since its link and the list of models name only the latest.</remarks>
    public DelayModel? Measured
    {
        get;
        set
        {
            field = value;
            Question = value is not null && Question.Delays.Name == DelayModel.MeasuredName ? Question with { Delays = value } : Question;
        }
    }

    public QuorumVerdict Verdict => new(Question);

    private ReplicaLayout Layout => Question.Layout;

    private QuorumWords Words => Question.ToWords();

    /// <summary>Applies a link's valid parameters one by one, and uses the defaults for the rest.</summary>
    /// <param name="read">Returns the values of a query key.</param>
    /// <param name="keys">All keys of the link, so that unknown ones can be reported.</param>
    public static QuorumState FromLink(Func<string, StringValues> read, DelayModel? measured = null, IEnumerable<string>? keys = null)
    {
        var state = new QuorumState { Measured = measured };
        var words = new QuorumWords();
        var found = QuorumQuery.Unknown(keys ?? []).Select(static text => new QuorumProblem(null, text)).ToList();
        foreach (var parameter in QuorumQuery.Parameters)
        {
            var values = read(parameter.Key);
            if (values.Count > 1)
            {
                found.Add(new QuorumProblem(null, QuorumQuery.SaidTwice(parameter.Key)));
            }
            else if (values.ToString() is { Length: > 0 } text)
            {
                // The parameters applied so far are valid, so any new problem is caused by the current parameter.
                var next = parameter.Set(words, text);
                state.Change(next, parameter.Key);
                words = state.Problems.Count == 0 ? next : words;
                found.AddRange(state.Problems);
            }
        }

        state.Problems = found;
        state.IsFromLink = true;
        return state;
    }

    /// <summary>The error from the last change of a parameter; null if there is none.</summary>
    public string? ProblemOf(string key) => Problems.FirstOrDefault(problem => problem.Key == key)?.Text;

    public void SetReplicas(int datacenter, int replicas) =>
        SetLayout([.. Layout.Datacenters.Select((one, index) => index == datacenter ? one with { Replicas = replicas } : one)]);

    public void AddDatacenter()
    {
        var number = Enumerable.Range(1, ReplicaLayout.DatacentersMax + 1).First(number => !Layout.ByName.ContainsKey($"dc{number}"));
        SetLayout([.. Layout.Datacenters, new ReplicaDatacenter($"dc{number}", Layout.Datacenters[^1].Replicas)]);
    }

    public void RemoveDatacenter() => SetLayout([.. Layout.Datacenters.SkipLast(1)]);

    public void SetRead(string text) => Change(Words with { Read = text });

    public void SetWrite(string text) => Change(Words with { Write = text });

    public void SetReadFrom(string datacenter) => Change(Words with { ReadFrom = datacenter });

    public void SetWriteFrom(string datacenter) => Change(Words with { WriteFrom = datacenter });

    public void SetNodeAvailability(string text) => Change(Words with { NodeAvailability = text }, "up");

    public void SetModel(string text) => Change(Words with { Model = text }, "model");

    public void SetRemote(string text) => Change(Words with { RemoteMilliseconds = text }, "remote");

    /// <summary>Kills a replica, or brings it back.</summary>
    public void Toggle(int node)
    {
        Question = Question with { Dead = Question.Dead.Toggle(node) };
        Refuse([], null);
    }

    public void ReviveAll()
    {
        Question = Question with { Dead = NodeSet.Empty };
        Refuse([], null);
    }

    /// <summary>Sets the replicas, R and W together.</summary>
    public void Set(string replicas, string read, string write) => Change(new QuorumWords
    {
        Replicas = replicas,
        Read = read,
        Write = write,
        NodeAvailability = Words.NodeAvailability,
        Model = Words.Model,
        RemoteMilliseconds = Words.RemoteMilliseconds,
    });

    private void SetLayout(IReadOnlyList<ReplicaDatacenter> datacenters)
    {
        if (ReplicaLayout.Problem(datacenters) is { } problem)
        {
            Refuse([problem], null);
            return;
        }

        var layout = new ReplicaLayout(datacenters);
        var words = Words;
        Change(words with
        {
            Replicas = string.Join(',', datacenters.Select(static one => $"{one.Name}:{one.Replicas}")),
            Read = Fit(Question.Read, 'R', layout),
            Write = Fit(Question.Write, 'W', layout),
            ReadFrom = layout.ByName.ContainsKey(words.ReadFrom!) ? words.ReadFrom : null,
            WriteFrom = layout.ByName.ContainsKey(words.WriteFrom!) ? words.WriteFrom : null,
            Dead = string.Join(',', DeadIn(layout).Select(static node => node + 1)),
        });
    }

    /// <summary>Keeps R or W if the new layout can satisfy it; otherwise lowers it to the number of replicas.</summary>
    private static string Fit(QuorumSide side, char letter, ReplicaLayout layout) =>
        QuorumSide.TryParse(side.Text, letter, layout, 0, out _, out _) ? side.Text
        : layout.Replicas.ToString(CultureInfo.InvariantCulture);

    /// <summary>Maps the dead replicas to the new layout by their position within their data centre.</summary>
    private IEnumerable<int> DeadIn(ReplicaLayout layout)
    {
        foreach (var node in Question.Dead.Nodes())
        {
            var datacenter = Layout.DatacenterOf(node);
            var place = node - Layout.In(datacenter).Nodes().First();
            if (datacenter < layout.Datacenters.Count && place < layout.Datacenters[datacenter].Replicas)
            {
                yield return layout.In(datacenter).Nodes().First() + place;
            }
        }
    }

    /// <param name="key">The changed parameter; null if the change is not tied to a single one.</param>
    private void Change(QuorumWords words, string? key = null)
    {
        if (QuorumQuestion.TryParse(words, Measured, out var question, out var problems))
        {
            Question = question!;
        }

        Refuse(problems, key);
    }

    private void Refuse(IReadOnlyList<string> problems, string? key)
    {
        Problems = [.. problems.Select(text => new QuorumProblem(key, text))];
        IsFromLink = false;
    }
}

/// <param name="Key">The parameter at fault; null if the problem is not tied to a single one.</param>
public sealed record QuorumProblem(string? Key, string Text);
