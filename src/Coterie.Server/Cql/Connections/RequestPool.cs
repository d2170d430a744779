using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Server.Cql.Connections;

/// <summary>A node's pool of reusable request objects, and the memory budget for those in use.</summary>
internal sealed class RequestPool
{
    private const int KeptMax = 2 * LoadShedder.InFlightMin;

    /// <summary>Further requests are kept without their response buffers, which can take 128 KiB.</summary>
    private const int KeptWholeMax = 2_048;

    private readonly TrackedLock _gate = new();
    private readonly Stack<ClientRequest> _free = [];

    public RequestPool(RequestBudget budget)
    {
        Budget = budget;
        HeapRoom.ReleaseWhenShort(this, Clear);
    }

    public RequestBudget Budget { get; }

    public ClientRequest Rent()
    {
        using (_gate.Enter())
        {
            if (_free.TryPop(out var request))
            {
                return request;
            }
        }

        return new ClientRequest(this);
    }

    public void Return(ClientRequest request, long charged)
    {
        Budget.Return(charged);
        using (_gate.Enter())
        {
            if (_free.Count >= KeptWholeMax)
            {
                request.Response.Release();
                request.Rows.Release();
            }

            if (_free.Count < KeptMax)
            {
                _free.Push(request);
            }
        }
    }

    private void Clear()
    {
        using (_gate.Enter())
        {
            _free.Clear();
        }
    }
}
