using Coterie.Replica.Indexes;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Reads;

/// <summary>The reasons to refuse or delay a read: a Raft group with missing rows, an incomplete index, a pending Paxos proposal.</summary>
public sealed record ReadGuards(ClosedGroups Closed, IndexMaintainer Indexes, PendingProposals PendingProposals);
