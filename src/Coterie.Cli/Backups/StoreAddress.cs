using System.CommandLine;
using Coterie.Backups.Stores;

namespace Coterie.Cli.Backups;

/// <summary>Reads an option that names a directory or a bucket.</summary>
internal static class StoreAddress
{
    public static string Of(string given) => BucketAddress.IsBucket(given) ? given : Path.GetFullPath(given);

    public static void Validate(Option option) => option.Validators.Add(result =>
    {
        if (result.Tokens is [{ Value: var given }]
            && (given.Length == 0 || (given.Contains("://", StringComparison.Ordinal) && !BucketAddress.IsBucket(given))))
        {
            result.AddError($"{option.Name} takes a directory or s3://BUCKET/PREFIX; the nodes' S3:Endpoint chooses the server");
        }
    });
}
