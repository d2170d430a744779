using System.Globalization;
using System.IO.Hashing;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Model.Threading;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network.Tls;

/// <summary>
/// This node's certificate and trusted authorities. They are reloaded for new connections when the files change; if the new files cannot be
/// read, the previous ones stay in use.
/// </summary>
internal sealed partial class NodeCertificates
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenWarnings = TimeSpan.FromDays(1);

    private readonly CertificateFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly TrackedLock _gate = new();
    private Loaded _current;
    private UInt128 _seen;
    private string? _unreadable;
    private long _lookedAt;
    private DateTimeOffset _warnedAt;

    /// <exception cref="IOException">The certificate files cannot be read.</exception>
    public NodeCertificates(CertificateFiles files, TimeProvider time, ILogger log)
    {
        (_files, _time, _log) = (files, time, log);
        _seen = ContentOf(files);
        _current = Load(files);
        _lookedAt = time.GetTimestamp();
        WarnOfEnd();
    }

    /// <summary>When this node stops being trusted: the earliest expiry of its certificate and its issuers.</summary>
    public DateTimeOffset EndsAt => Current.FirstEnd.At;

    /// <summary>The hosts of which peers require one in this node's certificate. There are none if peers do not connect by TLS.</summary>
    public Func<IEnumerable<string>> PeerHosts { get; init; } = static () => [];

    /// <summary>Why the node could not rejoin its cluster after a restart with the present files; null if nothing is known.</summary>
    public string? Problem
    {
        get
        {
            var (own, hosts) = (Current.Own.TargetCertificate, PeerHosts().ToList());
            var isForOtherHost = hosts.Count > 0
                && NamedEndPoint.Match(hosts, own, SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None;
            return _unreadable ?? (isForOtherHost ? $"its certificate ({own.Subject}) is not valid for its address {hosts[0]}" : null);
        }
    }

    public Loaded Current
    {
        get
        {
            using (_gate.Enter())
            {
                if (_time.GetElapsedTime(_lookedAt) >= CheckInterval)
                {
                    _lookedAt = _time.GetTimestamp();
                    Renew();
                    WarnOfEnd();
                }

                return _current;
            }
        }
    }

    /// <summary>Starts a watch that closes a connection if a certificate in its chain is revoked. Null if there is no chain or no revocation list.</summary>
    public RevocationWatch? Watch(IReadOnlyList<byte[]> chain, Action close) => _files.Revoked is null || chain.Count == 0 ? null : new(this, chain, close, _time);

    /// <exception cref="IOException">The files cannot be read, or do not match each other.</exception>
    public static Loaded Load(CertificateFiles files)
    {
        try
        {
            var password = files.PasswordFile is { } file ? File.ReadLines(file).FirstOrDefault() : null;
            var chain = files.Key is null ? X509CertificateLoader.LoadPkcs12CollectionFromFile(files.Certificate, password) : ReadPem(files.Certificate, files.Key, password);
            var own = chain.FirstOrDefault(static certificate => certificate.HasPrivateKey) ?? throw new IOException($"{files.Certificate} has no private key");
            chain.Remove(own);
            var trust = LoadTrust(files);
            return new Loaded(SslStreamCertificateContext.Create(own, chain, offline: true), trust, trust.FirstExpiry(own, chain));
        }
        catch (Exception e) when (e is CryptographicException or UnauthorizedAccessException)
        {
            throw new IOException($"{files.Certificate}: {e.Message}", e);
        }
    }

    /// <exception cref="IOException">The authorities or the revocation list cannot be read.</exception>
    private static CertificateTrust LoadTrust(CertificateFiles files) => CertificateTrust.Load(files.Authorities, files.Revoked is { } revoked ? RevokedCertificates.Load(revoked) : null);

    private static X509Certificate2Collection ReadPem(string certificate, string key, string? password)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(certificate);
        var isEncrypted = File.ReadAllText(key).Contains("-----BEGIN ENCRYPTED PRIVATE KEY-----", StringComparison.Ordinal);
        chain[0] = isEncrypted && password is null
            ? throw new IOException($"{key} is encrypted: Tls:PasswordFile must name the file with its password")
            : PemCertificate.Load(certificate, key, isEncrypted ? password : null);
        return chain;
    }

    /// <summary>Hashes the files' content. Modification times are unreliable when files are moved into place or symlinks change.</summary>
    private static UInt128 ContentOf(CertificateFiles files)
    {
        var all = new XxHash128();
        foreach (var file in new[] { files.Certificate, files.Key, files.PasswordFile, files.Authorities, files.Revoked }.OfType<string>())
        {
            all.Append(File.ReadAllBytes(file));
        }

        return all.GetCurrentHashAsUInt128();
    }

    private void Renew()
    {
        try
        {
            // Hash before loading, so that the next check detects a change made during the load.
            var content = ContentOf(_files);
            if (content != _seen)
            {
                _current = Load(_files);
                _seen = content;
                LogRenewed(_current.Own.TargetCertificate.Subject, _current.FirstEnd.At.ToString("u", CultureInfo.InvariantCulture));
            }

            _unreadable = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (e.Message != _unreadable)
            {
                LogNotRenewed(_unreadable = e.Message);
            }
        }
    }

    private void WarnOfEnd()
    {
        var (now, (subject, end)) = (_time.GetUtcNow(), _current.FirstEnd);
        if (end - now < TlsOptions.WarnsBefore && now - _warnedAt > BetweenWarnings)
        {
            _warnedAt = now;
            LogEnds(subject, end.ToString("u", CultureInfo.InvariantCulture));
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Now using new certificates: {Subject}, valid until {End}")]
    private partial void LogRenewed(string subject, string end);

    [LoggerMessage(Level = LogLevel.Error, Message = "The certificates have changed and cannot be read; still using the previous ones: {Reason}")]
    private partial void LogNotRenewed(string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The certificate of {Subject}, which is this node's or an issuer's, expires at {End}: connections to this node will fail after that")]
    private partial void LogEnds(string subject, string end);

    internal sealed record Loaded(SslStreamCertificateContext Own, CertificateTrust Trust, (string Subject, DateTimeOffset At) FirstEnd);
}
