namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>The result of one round of requests to replicas.</summary>
/// <param name="Data">The first data reply; null unless the verdict is Complete.</param>
/// <param name="Participants">The replicas that replied, with any rows they sent; null unless rows must be compared.</param>
internal readonly record struct ReadRoundResult(ReadVerdict Verdict, RequestOutcome Outcome, byte[]? Data, IReadOnlyList<Participant>? Participants);

/// <summary>A replica that replied: its slot, and its encoded rows or null if it sent a digest.</summary>
internal readonly record struct Participant(int Slot, byte[]? Rows);
