using System.Collections.ObjectModel;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>What one connection has agreed on and chosen. Written by its requests, which may run at the same time: each field stands alone.</summary>
public sealed class Session
{
    private volatile string? _keyspace;
    private volatile int _events;
    private volatile bool _isReady;
    private int _isLoggingIn;

    /// <summary>Of the protocol: that of the client's last message, and from STARTUP on of all. 0: it has sent none.</summary>
    public byte Version { get; set; }

    /// <summary>True after STARTUP was answered.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>True when STARTUP was answered with READY, or the client has shown who it is; only then are statements taken.</summary>
    /// <remarks>Whoever sees it sees <see cref="Login"/> too.</remarks>
    public bool IsReady => _isReady;

    /// <summary>Whose it is; null where nobody is asked.</summary>
    public Login? Login { get; private set; }

    /// <summary>Whether what comes after the answer to STARTUP is in segments: from protocol v5 on.</summary>
    public bool UsesSegments { get; private set; }

    /// <summary>True if LZ4 was agreed on: for bodies or, where there are segments, for these.</summary>
    public bool Compresses { get; private set; }

    public bool CompressesBodies => Compresses && !UsesSegments;

    /// <summary>What the client said of itself at STARTUP, such as its driver's name.</summary>
    public IReadOnlyDictionary<string, string> StartupOptions { get; private set; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>What USE has chosen; null before.</summary>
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

    /// <param name="needsLogin">It is ready only after <see cref="Admit"/>.</param>
    public void Start(bool compresses, IReadOnlyDictionary<string, string> options, bool needsLogin)
    {
        Compresses = compresses;
        UsesSegments = Version >= ProtocolVersions.V5;
        StartupOptions = options;
        IsStarted = true;
        _isReady = !needsLogin;
    }

    public void Admit(Login login)
    {
        Login = login;
        _isReady = true;
    }

    /// <summary>One password at a time is looked at for a connection.</summary>
    public bool TryBeginLogin() => Interlocked.CompareExchange(ref _isLoggingIn, 1, 0) == 0;

    public void EndLogin() => Volatile.Write(ref _isLoggingIn, 0);
}
