using System.Globalization;
using System.Text.RegularExpressions;
using BCrypt.Net;
using Coterie.Protocol;
using Coterie.Server.Access;

namespace Coterie.Host.Access;

/// <summary>Hashes passwords with bcrypt as Cassandra does, so that Cassandra's hashes can be imported. Hashing is limited to some of the processors, so that a
/// burst of logins cannot starve other requests.</summary>
internal sealed partial class BcryptHasher : IPasswordHasher, IDisposable
{
    /// <summary>The bcrypt cost (log2 of the rounds): about 50 ms per hash, as in Cassandra.</summary>
    private const int Cost = 10;

    /// <summary>The highest cost accepted in an imported hash: about one second.</summary>
    private const int CostMax = 14;

    private const int WaitingMax = 4_096;

    private readonly SemaphoreSlim _permits = new(Math.Max(1, Environment.ProcessorCount / 2));
    private int _waiting;

    public ValueTask<string> HashAsync(string password) => new(RunAsync(() => BCrypt.Net.BCrypt.HashPassword(password, Cost)));

    public ValueTask<bool> VerifyAsync(string password, string hash) => new(RunAsync(() =>
    {
        try
        {
            return BCrypt.Net.BCrypt.Verify(password, hash);
        }
        catch (SaltParseException)
        {
            return false;
        }
    }));

    public string? Problem(string hash) => !Form().IsMatch(hash) ? "it is not a bcrypt hash ($2a$10$ and 53 characters)"
        : int.Parse(hash.AsSpan(4, 2), CultureInfo.InvariantCulture) is var cost and > CostMax ? $"a cost of {cost} takes too long at each login: the maximum is {CostMax}"
        : null;

    public void Dispose() => _permits.Dispose();

    private async Task<T> RunAsync<T>(Func<T> work)
    {
        if (Interlocked.Increment(ref _waiting) > WaitingMax)
        {
            Interlocked.Decrement(ref _waiting);
            throw new ClientErrorException(ErrorCode.Overloaded, "Too many passwords are being checked");
        }

        try
        {
            await _permits.WaitAsync();
            try
            {
                return await Task.Run(work);
            }
            finally
            {
                _permits.Release();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    [GeneratedRegex(@"^\$2[abxy]?\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z0-9]{53}$")]
    private static partial Regex Form();
}
