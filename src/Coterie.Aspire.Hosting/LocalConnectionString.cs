using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Coterie.AspireHosting;

/// <summary>The connection string of a cluster run by the app host. Readers wait until the nodes have addresses.</summary>
internal sealed class LocalConnectionString(string resource) : IValueProvider, IManifestExpressionProvider
{
    private readonly TaskCompletionSource<string?> _value = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string ValueExpression => $"{{{resource}.connectionString}}";

    /// <summary>Builds the connection string. It allows one port, so only nodes on the first node's port are listed; drivers find the rest.</summary>
    public static string Of(IReadOnlyList<IPEndPoint> nodes) =>
        $"Contact Points={string.Join(',', nodes.Where(node => node.Port == nodes[0].Port).Select(static node => node.Address))};Port={nodes[0].Port}";

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) => new(_value.Task.WaitAsync(cancellationToken));

    public void Set(IReadOnlyList<IPEndPoint> nodes) => _value.TrySetResult(Of(nodes));

    /// <summary>Fails all waiting readers, unless the value is already set.</summary>
    public void Fail(Exception reason) => _value.TrySetException(new DistributedApplicationException($"The cluster '{resource}' did not start: {reason.Message}", reason));
}
