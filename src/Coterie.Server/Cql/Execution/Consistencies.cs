using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;

namespace Coterie.Server.Cql.Execution;

/// <summary>Validates a request's consistency level, and derives the replicas it needs from the level or the payload.</summary>
internal static class Consistencies
{
    public static ReplicaRequirement OfWrite(ClientRequest request, ReplicaRequirement[] requirements)
    {
        var level = request.Parameters.Consistency;
        if (level is ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial)
        {
            throw ClientErrorException.Invalid(
                $"{ConsistencyLevelNames.Format(level)} is not a consistency level of writes: "
                + "it applies to reads and to the consensus on conditional writes. Use QUORUM or LOCAL_QUORUM");
        }

        return Required(request, requirements);
    }

    public static ReplicaRequirement OfRead(ClientRequest request, ReplicaRequirement[] requirements)
    {
        var level = request.Parameters.Consistency;
        if (level == ConsistencyLevel.Any)
        {
            throw ClientErrorException.Invalid("ANY ConsistencyLevel is only supported for writes");
        }

        return Required(request, requirements);
    }

    /// <summary>The Paxos quorum for a conditional write, from the request's serial consistency level.</summary>
    public static ReplicaRequirement OfSerial(ClientRequest request, ReplicaRequirement[] requirements) =>
        request.Parameters.SerialConsistency is var level && level is null or ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial
            ? requirements[(int)(level ?? ConsistencyLevel.Serial)]
            : throw ClientErrorException.Invalid($"Invalid consistency for conditional update: {ConsistencyLevelNames.Format(level.Value)}. Must be one of SERIAL or LOCAL_SERIAL");

    public static bool IsSerial(ClientRequest request) => request.Payload.Required == 0 && request.Parameters.Consistency is ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial;

    /// <summary>Whether the client explicitly asked for one replica. A quorum that happens to be one replica does not count.</summary>
    public static bool IsOne(ReplicaRequirement requirement) =>
        requirement is { Count: 1, Share: ReplicaShare.Count, Scope: not RequirementScope.EachDatacenter };

    private static ReplicaRequirement Required(ClientRequest request, ReplicaRequirement[] requirements)
    {
        var required = request.Payload.Required;
        if (required == 0)
        {
            return requirements[(int)request.Parameters.Consistency];
        }

        var replicas = requirements[(int)ConsistencyLevel.All].Count;
        return required <= replicas
            ? new ReplicaRequirement(RequirementScope.Anywhere, required)
            : throw ClientErrorException.Invalid($"{PayloadRequest.RequiredKey} is {required}, and the keyspace keeps {replicas} replicas");
    }
}
