using System.Collections.ObjectModel;
using System.IO.Hashing;
using System.Text;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>A connection's negotiated settings and state. Concurrent requests may change the session, so no field relies on changing with another.</summary>
public sealed class Session
{
    private volatile string? _keyspace;
    private volatile int _events;
    private volatile bool _isReady;
    private int _isLoggingIn;

    /// <summary>The protocol version of the client's last message, fixed from STARTUP on. 0 before the first message.</summary>
    public byte Version { get; set; }

    /// <summary>True after STARTUP was answered.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>True once STARTUP was answered with READY or the client has logged in. Only then are statements accepted.</summary>
    /// <remarks>A thread that sees this as true also sees <see cref="Login"/>.</remarks>
    public bool IsReady => _isReady;

    /// <summary>The logged-in role. Null before login, or if authentication is off.</summary>
    public Login? Login { get; private set; }

    /// <summary>Whether traffic after the response to STARTUP is wrapped in segments (protocol v5 and later).</summary>
    public bool UsesSegments { get; private set; }

    /// <summary>Whether LZ4 was negotiated. It applies to segments if they are used, otherwise to frame bodies.</summary>
    public bool Compresses { get; private set; }

    public bool CompressesBodies => Compresses && !UsesSegments;

    /// <summary>The hash of the id that a driver sends on all its connections; 0 if it sends none.</summary>
    public long ClientIdHash { get; private set; }

    /// <summary>The options that the client sent in STARTUP, such as its driver's name.</summary>
    public IReadOnlyDictionary<string, string> StartupOptions { get; private set; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The keyspace selected by USE, or null if none.</summary>
    public string? Keyspace
    {
        get => _keyspace;
        set => _keyspace = value;
    }

    public EventTypes Events
    {
        get => (EventTypes)_events;
        set => _events = (int)value;
    }

    /// <param name="needsLogin">If true, the session is ready only after <see cref="Admit"/>.</param>
    public void Start(bool compresses, IReadOnlyDictionary<string, string> options, bool needsLogin)
    {
        Compresses = compresses;
        UsesSegments = Version >= ProtocolVersions.V5;
        StartupOptions = options;
        ClientIdHash = options.TryGetValue("CLIENT_ID", out var id) ? (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(id)) : 0;
        IsStarted = true;
        _isReady = !needsLogin;
    }

    public void Admit(Login login)
    {
        Login = login;
        _isReady = true;
    }

    /// <summary>Returns false if a login is already in progress: a connection checks one password at a time.</summary>
    public bool TryBeginLogin() => Interlocked.CompareExchange(ref _isLoggingIn, 1, 0) == 0;

    public void EndLogin() => Volatile.Write(ref _isLoggingIn, 0);
}
