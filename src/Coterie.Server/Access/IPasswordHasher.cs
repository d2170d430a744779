namespace Coterie.Server.Access;

/// <summary>Hashes passwords with a deliberately slow function, to resist offline guessing. Limits concurrent hashing.</summary>
public interface IPasswordHasher
{
    /// <exception cref="Protocol.ClientErrorException">Too many hash operations are already queued.</exception>
    ValueTask<string> HashAsync(string password);

    /// <summary>Whether the password matches the hash.</summary>
    /// <exception cref="Protocol.ClientErrorException">Too many hash operations are already queued.</exception>
    ValueTask<bool> VerifyAsync(string password, string hash);

    /// <summary>Validates a hash that was computed elsewhere. Returns the problem, or null if it is valid.</summary>
    string? Problem(string hash);
}
