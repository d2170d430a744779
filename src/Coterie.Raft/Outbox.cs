namespace Coterie.Raft;

/// <summary>Outgoing messages, to be sent either at once or after the state that they report is durable.</summary>
internal sealed class Outbox(int self)
{
    public List<RaftMessage> AtOnce { get; } = [];

    public List<RaftMessage> AfterWrite { get; } = [];

    public long Term { get; set; }

    public bool IsPassive { get; set; }

    public RaftMessage Message(RaftMessageKind kind, int to) => new() { Kind = kind, From = self, To = to, Term = Term, IsPassive = IsPassive };
}
