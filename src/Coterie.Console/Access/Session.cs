using System.Net;
using Coterie.Clients.Cql;

namespace Coterie.WebConsole.Access;

/// <summary>A logged-in user and their credentials. Requests to nodes run as this role, and the nodes authorize them.</summary>
/// <param name="id">The session id, encrypted so that it cannot be guessed. Only the browser and this process know it.</param>
/// <param name="since">The time of the login.</param>
internal sealed class Session(string id, CqlCredentials credentials, bool isSuperuser, IPAddress? from, DateTimeOffset since) : IDisposable
{
    private readonly CancellationTokenSource _ended = new();

    public string Id => id;

    public CqlCredentials Credentials => credentials;

    /// <summary>The browser's address at login.</summary>
    public IPAddress? From => from;

    /// <summary>When the credentials were last checked with a node.</summary>
    public DateTimeOffset Checked { get; set; } = since;

    public DateTimeOffset Used { get; set; } = since;

    public DateTimeOffset Since { get; } = since;

    public bool IsSuperuser { get; set; } = isSuperuser;

    /// <summary>Cancelled when the session ends, to notify open pages.</summary>
    public CancellationToken Ended => _ended.Token;

    public void Dispose() => _ended.Cancel();
}
