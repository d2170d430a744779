using System.Text;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>A name and a password, for servers that ask for them (native protocol v4 §4.2.3). They are sent as they are: only TLS hides them.</summary>
public sealed record CqlCredentials(string User, string Password)
{
    /// <summary>The answer to any authenticator that takes a name and a password: SASL's PLAIN, without another identity.</summary>
    public ReadOnlyMemory<byte> Token => Encoding.UTF8.GetBytes($"\0{User}\0{Password}");

    internal void Write(FrameWriter frame, short stream)
    {
        frame.BeginFrame(FrameFlags.None);
        frame.WriteBytes(Token.Span);
        frame.EndFrame(Opcode.AuthResponse, stream);
    }

    /// <summary>A record would print the password.</summary>
    public override string ToString() => User;
}

/// <summary>The server wants to know who asks, and was not told.</summary>
public sealed class CredentialsNeededException() : IOException("The server requires a name and a password");
