namespace Coterie.Server.Access;

/// <summary>Turns passwords into what is stored of them: slowly, so that who has the hashes cannot try many. Bounds how many are worked on at once.</summary>
public interface IPasswordHasher
{
    /// <exception cref="Protocol.ClientErrorException">Too many wait already.</exception>
    ValueTask<string> HashAsync(string password);

    /// <summary>Whether the hash was made of the password.</summary>
    /// <exception cref="Protocol.ClientErrorException">Too many wait already.</exception>
    ValueTask<bool> VerifyAsync(string password, string hash);

    /// <summary>What is wrong with a hash that somebody else has made; null: nothing.</summary>
    string? Problem(string hash);
}
