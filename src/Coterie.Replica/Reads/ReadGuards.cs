using Coterie.Replica.Completeness;
using Coterie.Replica.Indexes;
using Coterie.Replica.Paxos;

namespace Coterie.Replica.Reads;

/// <summary>The reasons to refuse or delay a read: a range that is not complete, an incomplete index, a pending Paxos proposal.</summary>
public sealed record ReadGuards(RangeStates Ranges, IndexMaintainer Indexes, PendingProposals PendingProposals);
