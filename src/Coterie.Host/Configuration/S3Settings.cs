using Coterie.Clients.Cql;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Configuration;

/// <summary>Reads the <c>S3</c> keys.</summary>
internal static class S3Settings
{
    public static S3Options Read(SettingReader settings) => new()
    {
        Endpoint = Endpoint(settings),
        Region = Region(settings),
        IsVirtualHosted = settings.Boolean("S3:VirtualHosted", false),
        KmsKey = KmsKey(settings),
        Trust = Trust(settings),
        UploadBytesPerSecond = settings.Bytes("S3:UploadBytesPerSecond", new S3Options().UploadBytesPerSecond, 64L << 10, 1L << 40),
    };

    private static Uri? Endpoint(SettingReader settings)
    {
        const string Key = "S3:Endpoint";
        var text = settings.Text(Key, "");
        if (Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" && !text.AsSpan().ContainsAny("@?#"))
        {
            return uri;
        }

        if (text.Length > 0)
        {
            settings.ReportUnquoted(Key, "must be an http or https URL without keys or a query, as in https://s3.example.org:9000");
        }

        return null;
    }

    private static string? Region(SettingReader settings)
    {
        const string Key = "S3:Region";
        var region = settings.Text(Key, "");
        if (!region.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-'))
        {
            settings.Report(Key, "is not the name of a region, as in eu-west-1");
        }

        return region.Length > 0 ? region : null;
    }

    private static string? KmsKey(SettingReader settings)
    {
        const string Key = "S3:KmsKey";
        var name = settings.Text(Key, "");
        if (!name.All(static c => c is > ' ' and <= '~'))
        {
            settings.Report(Key, "is not the id, alias or ARN of a key, as in alias/backups");
        }

        return name.Length > 0 ? name : null;
    }

    private static CertificateTrust? Trust(SettingReader settings)
    {
        const string Key = "S3:AuthorityFile";
        try
        {
            return settings.Text(Key, "") is { Length: > 0 } file ? CertificateTrust.Load(file) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report(Key, $"cannot be read: {e.Message}");
            return null;
        }
    }
}
