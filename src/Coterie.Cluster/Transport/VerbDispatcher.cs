namespace Coterie.Cluster.Transport;

/// <summary>Routes remote and local requests to the handlers of their verbs.</summary>
internal sealed class VerbDispatcher(TransportContext context)
{
    private readonly IRequestHandler?[] _handlers = new IRequestHandler?[256];

    public void Register(Verb verb, IRequestHandler handler)
    {
        Check.That(_handlers[(int)verb] is null, "one handler for each verb");
        _handlers[(int)verb] = handler;
    }

    public void Dispatch(in Request request)
    {
        if (context.Clock.Now >= request.Deadline)
        {
            context.Counters.Expired.Increment();
            return;
        }

        if (!context.StoreGate.MayHandle(request.From, request.Verb))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        if (request.Epoch < context.Gate.LeastPlaced && VerbTable.IsPlaced(request.Verb))
        {
            request.Reply.Send(ReplyStatus.Moved, []);
            return;
        }

        var isFenced = !VerbTable.PassesEpochGate(request.Verb) && context.Gate.IsFenced(request.From, request.Epoch);
        if (isFenced || _handlers[(int)request.Verb] is not { } handler)
        {
            Fail(request);
            return;
        }

        try
        {
            handler.Handle(request);
        }
        catch (BrokenInvariantException exception)
        {
            context.Broken(exception);
        }
        catch (Exception exception) when (exception is MalformedDataException or BrokenRequestException)
        {
            Fail(request);
        }
        catch (Exception exception)
        {
            TransportLog.HandlerFailed(context.Logger, exception, request.Verb);
            Fail(request);
        }
    }

    private void Fail(in Request request)
    {
        context.Counters.FailedRequests.Increment();
        request.Reply.Send(ReplyStatus.Failed, []);
    }
}
