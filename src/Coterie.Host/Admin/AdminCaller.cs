using System.Net;
using Coterie.Model.Metadata.Access;

namespace Coterie.Host.Admin.Access;

/// <summary>The sender of a request to the admin address.</summary>
/// <param name="By">The authenticated role, or null if the caller has not logged in.</param>
internal sealed record AdminCaller(RoleAuthority? By, IPEndPoint From)
{
    public static AdminCaller Unknown { get; } = new(null, new IPEndPoint(IPAddress.None, 0));
}
