using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Cli.Roles;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Cql;

/// <summary>What a command that speaks CQL may have to show a cluster: who it is, and whom it believes.</summary>
internal sealed class ServerOptions
{
    private readonly string _prefix;

    /// <param name="prefix">Before each name, where a command speaks to two clusters.</param>
    public ServerOptions(string prefix = "")
    {
        _prefix = prefix;
        User = new Option<string?>($"--{prefix}user") { Description = "The role to log in as", HelpName = "NAME" };
        PasswordFile = new Option<string?>($"--{prefix}password-file") { Description = "Read the password from the first line of this file instead of prompting for it", HelpName = "FILE" };
        Authority = new Option<string?>($"--{prefix}authority") { Description = "Use TLS, and trust servers whose certificates were issued by an authority in this file", HelpName = "FILE" };
        Certificate = new Option<string?>($"--{prefix}certificate") { Description = "A user's certificate, for servers that ask for one: FILE.pem, with its key in FILE.key", HelpName = "FILE" };
    }

    private Option<string?> User { get; }

    private Option<string?> PasswordFile { get; }

    private Option<string?> Authority { get; }

    private Option<string?> Certificate { get; }

    public void AddTo(Command command)
    {
        AddLoginTo(command);
        AddAuthorityTo(command);
        command.Add(Certificate);
    }

    /// <summary>For a command that speaks no TLS.</summary>
    public void AddLoginTo(Command command)
    {
        command.Add(User);
        command.Add(PasswordFile);
    }

    public void AddAuthorityTo(Command command) => command.Add(Authority);

    public bool HasUser(CommandResult result) => result.GetResult(User) is not null;

    /// <summary>Null: nothing is encrypted.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public CertificateTrust? ReadAuthority(ParseResult result) => result.GetValue(Authority) is { } file ? CertificateTrust.Load(file) : null;

    /// <summary>Null: none were given.</summary>
    /// <exception cref="FormatException">They do not go together.</exception>
    /// <exception cref="IOException">There is no password.</exception>
    public CqlCredentials? ReadLogin(ParseResult result)
    {
        var (user, file) = (result.GetValue(User), result.GetValue(PasswordFile));
        return user is not null ? new CqlCredentials(user, PasswordInput.Read(file, isNew: false))
            : file is null ? null
            : throw new FormatException($"--{_prefix}password-file requires --{_prefix}user");
    }

    /// <summary>What was given, before it is known where the server is.</summary>
    /// <exception cref="FormatException">It does not go together.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public Func<IPEndPoint, CqlServer> Read(ParseResult result)
    {
        var certificate = result.GetValue(Certificate);
        if (result.GetValue(Authority) is null && certificate is not null)
        {
            throw new FormatException($"--{_prefix}certificate requires --{_prefix}authority");
        }

        var credentials = ReadLogin(result);
        var trust = ReadAuthority(result);
        var own = certificate is null ? null : Load(certificate);
        return address => new CqlServer(address) { Credentials = credentials, Trust = trust, Certificate = own };
    }

    private static X509Certificate2 Load(string file)
    {
        try
        {
            return X509Certificate2.CreateFromPemFile($"{file}.pem", $"{file}.key");
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{file}: {e.Message}", e);
        }
    }
}
