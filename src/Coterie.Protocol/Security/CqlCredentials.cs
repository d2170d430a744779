using System.Text;

// Released signatures of Coterie.Host name this namespace.
namespace Coterie.Clients.Cql;

/// <summary>A user name and password (native protocol v4 §4.2.3). They are sent in clear text unless TLS is used.</summary>
public sealed record CqlCredentials(string User, string Password)
{
    /// <summary>The SASL PLAIN token, with no authorization identity. Any password authenticator accepts it.</summary>
    public ReadOnlyMemory<byte> Token => Encoding.UTF8.GetBytes($"\0{User}\0{Password}");

    /// <summary>Returns only the user name: a record's default ToString would print the password.</summary>
    public override string ToString() => User;
}

/// <summary>The server requires authentication, but no credentials were given.</summary>
public sealed class CredentialsNeededException() : IOException("The server requires a name and a password");
