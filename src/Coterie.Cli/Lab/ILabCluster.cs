using System.Collections.Immutable;
using Coterie.Tools.Lab;
using Coterie.WebConsole;

namespace Coterie.Cli.Lab;

/// <summary>The cluster that <c>coterie lab</c> runs against.</summary>
internal interface ILabCluster : ILabControl, IAsyncDisposable
{
    ImmutableArray<ConsoleNode> Nodes { get; }
}
