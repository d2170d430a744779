using System.Net;
using Coterie.Model.Metadata.Access;

namespace Coterie.Host.Admin.Access;

/// <summary>Who has sent a request to the admin address.</summary>
/// <param name="By">Null: nobody has logged in.</param>
internal sealed record AdminCaller(RoleAuthority? By, IPEndPoint From)
{
    public static AdminCaller Unknown { get; } = new(null, new IPEndPoint(IPAddress.None, 0));
}
