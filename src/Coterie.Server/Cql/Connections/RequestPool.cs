using Coterie.Model.Pooling;

namespace Coterie.Server.Cql.Connections;

/// <summary>A node's pool of reusable request objects, and the memory budget for those in use.</summary>
internal sealed class RequestPool
{
    private const int KeptMax = 2 * LoadShedder.InFlightMin;

    /// <summary>Further requests are kept without their response buffers, which can take 128 KiB.</summary>
    private const int KeptWholeMax = 2_048;

    private readonly BoundedPool<ClientRequest> _free;

    public RequestPool(RequestBudget budget)
    {
        Budget = budget;
        _free = new BoundedPool<ClientRequest>(KeptMax, () => new ClientRequest(this));
        HeapRoom.ReleaseWhenShort(this, _free.Clear);
    }

    public RequestBudget Budget { get; }

    public ClientRequest Rent() => _free.Rent();

    public void Return(ClientRequest request, long charged)
    {
        Budget.Return(charged);
        if (_free.Count >= KeptWholeMax)
        {
            request.Response.Release();
            request.Rows.Release();
        }

        _free.Return(request);
    }
}
