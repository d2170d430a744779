using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.AspireHosting.Running;

/// <summary>Runs a CQL file on one connection, so that USE stays in effect. Stops at the first failed statement.</summary>
internal static class InitScript
{
    /// <exception cref="InvalidOperationException">A statement failed; the message says which, and why.</exception>
    public static async Task RunAsync(string file, IPEndPoint node, CancellationToken cancellationToken)
    {
        var splitter = new StatementSplitter();
        var statements = (await File.ReadAllLinesAsync(file, cancellationToken)).SelectMany(splitter.Add).ToList();
        if (splitter.Finish() is { } last)
        {
            statements.Add(last);
        }

        await using var connection = await NodeClient.ConnectAsync(node, cancellationToken);
        foreach (var statement in statements)
        {
            try
            {
                await connection.QueryAsync(statement.Text, ConsistencyLevel.Quorum, cancellationToken);
            }
            catch (CqlErrorException e)
            {
                throw new InvalidOperationException($"{file}, line {statement.Line}: {statement.Shown}: {e.Message}", e);
            }
        }
    }
}
