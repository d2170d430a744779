using System.IO.Compression;
using System.Text;
using Coterie.Backups.Exports;

namespace Coterie.Host.Tests.Dynamo;

/// <summary>Writes an export as Amazon's guide describes it, and as if it had been copied from another prefix.</summary>
internal static class SampleExport
{
    public static string Line(int number) => $$"""{"Item":{{StoreCluster.ItemOf(number)}}}""";

    public static (int Count, byte[] Content) DataFile(params IEnumerable<string> lines)
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        }

        return (lines.Count(), file.ToArray());
    }

    public static (int Count, byte[] Content) DataFile(int first, int count) => DataFile(Enumerable.Range(first, count).Select(Line));

    /// <returns>The export's folder.</returns>
    public static string Write(string prefix, params (int Count, byte[] Content)[] files)
    {
        var id = $"01700000000000-{Guid.NewGuid():N}"[..23];
        var folder = Path.Combine(prefix, "AWSDynamoDB", id);
        Directory.CreateDirectory(Path.Combine(folder, "data"));
        var listed = "";
        foreach (var (place, (count, content)) in files.Index())
        {
            File.WriteAllBytes(Path.Combine(folder, "data", $"f{place}.json.gz"), content);
            listed += $"{{'itemCount':{count},'md5Checksum':'{Checksum(content)}','etag':'0-1',"
                + $"'dataFileS3Key':'old/prefix/AWSDynamoDB/{id}/data/f{place}.json.gz'}}\n";
        }

        WriteManifest(folder, "files", listed);
        WriteManifest(folder, "summary", $$"""
            {'version':'2020-06-30','s3Bucket':'old','s3Prefix':'old/prefix','s3SseKmsKeyId':null,'outputFormat':'DYNAMODB_JSON',
             'manifestFilesS3Key':'old/prefix/AWSDynamoDB/{{id}}/manifest-files.json','itemCount':{{files.Sum(static one => one.Count)}}}
            """);
        return folder;
    }

    public static void WriteManifest(string folder, string name, string text)
    {
        var content = Encoding.UTF8.GetBytes(StoreCluster.Json(text));
        File.WriteAllBytes(Path.Combine(folder, $"manifest-{name}.json"), content);
        File.WriteAllText(Path.Combine(folder, $"manifest-{name}.md5"), Checksum(content));
    }

    private static string Checksum(byte[] content) => Convert.ToBase64String(ExportFormat.Checksum(content));
}
