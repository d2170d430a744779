namespace Coterie.Server;

internal static class SystemKeyspaces
{
    public const string System = "system";
    public const string Schema = "system_schema";
    public const string VirtualSchema = "system_virtual_schema";
    public const string Views = "system_views";
    public const string Traces = "system_traces";
    public const string Auth = "system_auth";
}
