namespace Coterie.Raft;

/// <summary>Counts the votes of one election round. Only voters count, each once; the candidate votes for itself.</summary>
internal sealed class VoteTally
{
    private readonly Membership _membership;
    private readonly Dictionary<int, bool> _votes = [];

    public VoteTally(Membership membership, int self)
    {
        _membership = membership;
        Count(self, isGranted: true);
    }

    public bool IsWon => _votes.Values.Count(static isGranted => isGranted) >= _membership.Majority;

    /// <summary>True if so many voters have refused that no majority is possible.</summary>
    public bool IsLost => _votes.Values.Count(static isGranted => !isGranted) > _membership.Voters.Length - _membership.Majority;

    public void Count(int member, bool isGranted)
    {
        if (_membership.IsVoter(member))
        {
            _votes.TryAdd(member, isGranted);
        }
    }
}
