using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Access;
using Coterie.Host.Certificates;
using Coterie.Host.Start;

namespace Coterie.Cli.Certificates;

/// <summary><c>coterie cert</c>: creates and revokes TLS certificates, with one subcommand per task.</summary>
internal static class CertCommand
{
    private const int AuthorityDays = 3_650;
    private const int OtherDays = 730;

    public static Command Create() => new("cert", "Create what TLS needs: a certificate authority for the cluster, and certificates for its nodes and users")
    {
        CreateAuthority(), CreateNode(), CreateUser(), CreateRevoke(),
    };

    private static Command CreateAuthority()
    {
        var name = new Option<string>("--name") { Description = "The name of the authority", HelpName = "NAME", DefaultValueFactory = _ => "Coterie authority" };
        var output = new Option<string>("--out") { Description = "Writes FILE.pem, which is public, and FILE.key, which must stay secret", HelpName = "FILE", DefaultValueFactory = _ => "authority" };
        var days = Days(AuthorityDays);
        var command = new Command("authority", "Create a certificate authority. Keep its key off the nodes") { name, output, days };
        command.SetAction(result => Run(() =>
        {
            using var made = new CertificateMaker(TimeProvider.System).MakeAuthority(result.GetValue(name)!, TimeSpan.FromDays(result.GetValue(days)));
            Write(made, result.GetValue(output)!);
        }));
        return command;
    }

    private static Command CreateNode()
    {
        var hosts = new Argument<string[]>("HOST") { Description = "The addresses and host names used to reach the node", Arity = ArgumentArity.OneOrMore };
        var authority = Authority();
        var output = new Option<string?>("--out") { Description = "Writes FILE.pem and FILE.key (default: the first HOST)", HelpName = "FILE" };
        var days = Days(OtherDays);
        var command = new Command("node", "Create a node certificate") { hosts, authority, output, days };
        command.SetAction(result => Run(() =>
        {
            using var issuer = Load(result.GetValue(authority)!);
            using var made = new CertificateMaker(TimeProvider.System).MakeNode(issuer, result.GetValue(hosts)!, TimeSpan.FromDays(result.GetValue(days)));
            Write(made, result.GetValue(output) ?? result.GetValue(hosts)![0]);
        }));
        return command;
    }

    private static Command CreateUser()
    {
        var name = new Argument<string>("NAME") { Description = "The user's name" };
        var authority = Authority();
        var output = new Option<string?>("--out") { Description = "Writes FILE.pem and FILE.key (default: NAME)", HelpName = "FILE" };
        var days = Days(OtherDays);
        var command = new Command("user", "Create a user certificate, for clusters with Cql:ClientCertificates") { name, authority, output, days };
        command.SetAction(result => Run(() =>
        {
            using var issuer = Load(result.GetValue(authority)!);
            using var made = new CertificateMaker(TimeProvider.System).MakeUser(issuer, result.GetValue(name)!, TimeSpan.FromDays(result.GetValue(days)));
            Write(made, result.GetValue(output) ?? result.GetValue(name)!);
        }));
        return command;
    }

    private static Command CreateRevoke()
    {
        var file = new Argument<string>("FILE") { Description = "The certificate: FILE.pem" };
        var output = new Option<string>("--out") { Description = "The list to add it to; nodes read it from the path in Tls:Revoked", HelpName = "FILE", DefaultValueFactory = _ => "revoked.txt" };
        var command = new Command("revoke", "Add a node or user certificate to the list of revoked certificates") { file, output };
        command.SetAction(result => Run(() =>
        {
            var (path, list) = (result.GetValue(file)!, result.GetValue(output)!);
            using var revoked = X509CertificateLoader.LoadCertificateFromFile(path);
            if (revoked.SubjectName.RawData.AsSpan().SequenceEqual(revoked.IssuerName.RawData))
            {
                throw new IOException($"{path} is an authority, and revoking it would revoke all its certificates: remove it from the Tls:Authorities file instead");
            }

            if (File.Exists(list) && RevokedCertificates.Load(list).Has(revoked))
            {
                Console.WriteLine($"{list} already lists {revoked.Subject}");
                return;
            }

            // Rewrite the lines instead of appending: the last line may have no newline.
            string[] before = File.Exists(list) ? File.ReadAllLines(list) : [];
            var name = string.Create(CultureInfo.InvariantCulture, $"{revoked.Subject.ReplaceLineEndings(" ")}, until {revoked.NotAfter:yyyy-MM-dd}");

            // Nodes older than 0.10.0 understand only the certificate fingerprint, not the key fingerprint.
            File.WriteAllLines(list, [.. before, $"{RevokedCertificates.FingerprintOf(revoked)} # {name}", $"{RevokedCertificates.KeyFingerprintOf(revoked)} # its key"]);
            Console.WriteLine($"{list} now lists {revoked.Subject}: copy it to every node");
        }));
        return command;
    }

    private static Option<string> Authority() =>
        new("--authority") { Description = "The authority: FILE.pem and FILE.key", HelpName = "FILE", DefaultValueFactory = _ => "authority" };

    private static Option<int> Days(int usual)
    {
        var days = new Option<int>("--days") { Description = "How long the certificate is valid", HelpName = "DAYS" };
        days.DefaultValueFactory = _ => usual;
        days.Validators.Add(static result =>
        {
            if (result.Tokens is [var given] && int.TryParse(given.Value, out var count) && count < 1)
            {
                result.AddError("--days must be at least 1");
            }
        });
        return days;
    }

    private static int Run(Action make)
    {
        try
        {
            make();
            return ExitCodes.Success;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            Console.Error.WriteLine($"coterie: {e.Message}");
            return ExitCodes.Failure;
        }
    }

    private static X509Certificate2 Load(string file) =>
        File.Exists($"{file}.key") ? X509Certificate2.CreateFromPemFile($"{file}.pem", $"{file}.key") : throw new IOException($"there is no {file}.key: 'coterie cert authority' creates an authority");

    /// <summary>Never overwrites a file, since losing a certificate authority would make all its certificates useless.</summary>
    private static void Write(X509Certificate2 certificate, string file)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        PrivateFile.Write($"{file}.key", key.ExportPkcs8PrivateKeyPem() + Environment.NewLine);
        using (var writer = new StreamWriter(new FileStream($"{file}.pem", FileMode.CreateNew, FileAccess.Write)))
        {
            writer.WriteLine(certificate.ExportCertificatePem());
        }

        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{file}.pem and {file}.key, valid until {certificate.NotAfter:yyyy-MM-dd}"));
    }
}
