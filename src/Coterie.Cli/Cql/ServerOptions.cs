using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Cli.Roles;
using Coterie.Clients.Cql;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>The login and TLS options of the commands that connect over CQL.</summary>
internal sealed class ServerOptions
{
    private readonly string _prefix;

    /// <param name="prefix">A prefix for each option name, for commands that connect to two clusters.</param>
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

    /// <summary>Adds only the login options, for a command that does not support TLS.</summary>
    public void AddLoginTo(Command command)
    {
        command.Add(User);
        command.Add(PasswordFile);
    }

    public void AddAuthorityTo(Command command) => command.Add(Authority);

    public bool HasUser(CommandResult result) => result.GetResult(User) is not null;

    /// <summary>Loads the trusted certificate authorities. Returns null if TLS is off.</summary>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public CertificateTrust? ReadAuthority(ParseResult result) =>
        result.GetValue(Authority) is { } file ? Reading(() => CertificateTrust.Load(file)) : null;

    /// <summary>Reads the user name and password. Returns null if no user was given.</summary>
    /// <exception cref="FormatException">A password file was given without a user, or the password cannot be read.</exception>
    public CqlCredentials? ReadLogin(ParseResult result)
    {
        var (user, file) = (result.GetValue(User), result.GetValue(PasswordFile));
        return user is not null ? new CqlCredentials(user, Reading(() => PasswordInput.Read(file, isNew: false)))
            : file is null ? null
            : throw new FormatException($"--{_prefix}password-file requires --{_prefix}user");
    }

    /// <summary>Reads the options, and returns a function that combines them with a server address.</summary>
    /// <exception cref="FormatException">An option was given without another that it requires, or a file cannot be read.</exception>
    public Func<IPEndPoint, CqlServer> Read(ParseResult result)
    {
        var certificate = result.GetValue(Certificate);
        if (result.GetValue(Authority) is null && certificate is not null)
        {
            throw new FormatException($"--{_prefix}certificate requires --{_prefix}authority");
        }

        var credentials = ReadLogin(result);
        var trust = ReadAuthority(result);
        var own = certificate is null ? null : Reading(() => Load(certificate));
        return address => new CqlServer(address) { Credentials = credentials, Trust = trust, Certificate = own };
    }

    /// <summary>Makes an unreadable file a usage error. An IOException would be reported as a node that does not answer.</summary>
    private static T Reading<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static X509Certificate2 Load(string file)
    {
        try
        {
            return PemCertificate.Load($"{file}.pem", $"{file}.key");
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{file}: {e.Message}", e);
        }
    }
}
