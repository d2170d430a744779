using System.Text;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>Prints the result of DESCRIBE: either CREATE statements, verbatim so that they can be copied or piped, or names grouped by keyspace.</summary>
internal static class DescribeOutput
{
    /// <summary>Returns false if the rows hold neither statements nor names; the caller then prints them as a table.</summary>
    public static bool TryWrite(TextWriter output, CqlResult result, ref string? lastKeyspace)
    {
        var statement = IndexOf(result, "create_statement");
        var (keyspace, type, name) = (IndexOf(result, "keyspace_name"), IndexOf(result, "type"), IndexOf(result, "name"));
        if (statement < 0 && (keyspace < 0 || type < 0 || name < 0))
        {
            return false;
        }

        foreach (var row in result.Rows)
        {
            if (statement >= 0)
            {
                output.Write(lastKeyspace is null ? "" : "\n");
                output.WriteLine(Text(row[statement]).TrimEnd());
                lastKeyspace = "";
            }
            else
            {
                WriteName(output, Text(row[keyspace]), Text(row[type]) == "keyspace", Text(row[name]), ref lastKeyspace);
            }
        }

        return true;
    }

    private static void WriteName(TextWriter output, string keyspace, bool isKeyspace, string name, ref string? lastKeyspace)
    {
        if (!isKeyspace && keyspace != lastKeyspace)
        {
            output.Write(lastKeyspace is null ? "" : "\n");
            output.WriteLine($"Keyspace {ValueText.Escape(keyspace)}");
            lastKeyspace = keyspace;
        }

        output.WriteLine((isKeyspace ? "" : "  ") + ValueText.Escape(name));
    }

    private static int IndexOf(CqlResult result, string column) => result.Columns!.ToList().FindIndex(one => one.Name == column);

    private static string Text(ReadOnlyMemory<byte>? value) => value is { } bytes ? Encoding.UTF8.GetString(bytes.Span) : "";
}
