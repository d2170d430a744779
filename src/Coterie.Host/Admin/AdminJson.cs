using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Host.Admin.Access;

namespace Coterie.Host.Admin;

/// <summary>The JSON context of the admin address, source-generated to avoid reflection at startup.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(RingReport))]
[JsonSerializable(typeof(FormatReport))]
[JsonSerializable(typeof(SelfReport))]
public sealed partial class AdminJson : JsonSerializerContext;

/// <summary>The JSON context for repairs and other jobs. Parsing is strict, so that no option is silently ignored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(RepairRequest))]
[JsonSerializable(typeof(RepairBegun))]
[JsonSerializable(typeof(RepairProgress))]
[JsonSerializable(typeof(AcceptLossRequest))]
[JsonSerializable(typeof(AcceptLossAnswer))]
[JsonSerializable(typeof(RaiseFormatRequest))]
[JsonSerializable(typeof(RaiseFormatAnswer))]
[JsonSerializable(typeof(ResetFloorsBody))]
[JsonSerializable(typeof(LeaveRequest))]
[JsonSerializable(typeof(LeaveAnswer))]
[JsonSerializable(typeof(ShrinkRequest))]
[JsonSerializable(typeof(ShrinkAnswer))]
[JsonSerializable(typeof(RemoveNodeRequest))]
[JsonSerializable(typeof(RemoveNodeAnswer))]
[JsonSerializable(typeof(TakeOverRequest))]
[JsonSerializable(typeof(TakeOverAnswer))]
[JsonSerializable(typeof(SetRoleRequest))]
[JsonSerializable(typeof(SetRoleAnswer))]
[JsonSerializable(typeof(DivergeRequest))]
[JsonSerializable(typeof(DivergeAnswer))]
[JsonSerializable(typeof(CableState))]
[JsonSerializable(typeof(LinkState))]
[JsonSerializable(typeof(FaultSize))]
public sealed partial class RepairJson : JsonSerializerContext;
