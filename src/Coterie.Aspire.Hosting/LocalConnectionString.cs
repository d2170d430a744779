using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Coterie.AspireHosting;

/// <summary>The connection string of a cluster that the app host runs. Whoever asks for it waits until the nodes have their addresses.</summary>
internal sealed class LocalConnectionString(string resource) : IValueProvider, IManifestExpressionProvider
{
    private readonly TaskCompletionSource<string?> _value = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string ValueExpression => $"{{{resource}.connectionString}}";

    /// <summary>The form has one port for all. Where nodes share an address and differ by port, it names the first node, and a driver learns the others from it.</summary>
    public static string Of(IReadOnlyList<IPEndPoint> nodes) =>
        $"Contact Points={string.Join(',', nodes.Where(node => node.Port == nodes[0].Port).Select(static node => node.Address))};Port={nodes[0].Port}";

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) => new(_value.Task.WaitAsync(cancellationToken));

    public void Set(IReadOnlyList<IPEndPoint> nodes) => _value.TrySetResult(Of(nodes));

    /// <summary>Ends the waiting, unless there is a value.</summary>
    public void Fail(Exception reason) => _value.TrySetException(new DistributedApplicationException($"The cluster '{resource}' did not start: {reason.Message}", reason));
}
