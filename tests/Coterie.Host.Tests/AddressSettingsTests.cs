using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Host.Tests;

public sealed class AddressSettingsTests
{
    private const string Insecure = HostOptionsReader.InsecureFlag;
    private const string AnyCql = "--Cql:Address=0.0.0.0:9042";
    private const string AnyPeer = "--Peer:Address=0.0.0.0:7000";
    private const string Named = "--Peer:Advertise=db:7001";

    [Theory]
    [InlineData("198.51.100.7:9042", "127.0.0.1:9042", AnyCql, AnyPeer, Named)]
    [InlineData("198.51.100.7:9042", "127.0.0.1:9042", "--Cql:Address=[::]:9042", "--Peer:Address=db:7000")]
    [InlineData("127.0.0.1:9042", "127.0.0.1:9042", AnyPeer, Named)]
    [InlineData("127.0.0.1:19042", "127.0.0.1:9042", AnyCql, "--Cql:Advertise=127.0.0.1:19042")]
    [InlineData("198.51.100.7:1", "127.0.0.5:9042", "--Cql:Address=127.0.0.5:9042", "--Cql:Advertise=db:1")]
    public void Clients_get_the_advertised_address_and_the_console_a_local_one(string advertised, string local, params string[] settings)
    {
        var options = Read([Insecure, .. settings], out var problems);

        Assert.Empty(problems);
        Assert.Equal((advertised, local), ($"{options!.CqlAddress}", $"{ConsoleBeside.LocalCql(options)}"));
    }

    [Theory]
    [InlineData("set Peer:Advertise", Insecure, AnyPeer, AnyCql)]
    [InlineData("set Cql:Advertise", Insecure, AnyCql, "--Peer:Address=[::1]:7000")]
    [InlineData("Peer:Advertise '[::]:7000' stands for every interface", Insecure, AnyPeer, "--Peer:Advertise=[::]:7000")]
    [InlineData("Peer:Advertise 'db' is not an IP address or a host name with a port", Insecure, AnyPeer, "--Peer:Advertise=db")]
    [InlineData("Cql:Advertise 'other:1' does not resolve", "--Cql:Advertise=other:1")]
    [InlineData("is advertised both to clients and to other nodes", Named, "--Cql:Advertise=db:7001")]
    [InlineData("is already used by another address setting", Insecure, "--Metrics:Address=[::]:9042")]
    [InlineData("is already used by another address setting", Insecure, "--Cql:Address=0.0.0.0:7000")]
    [InlineData("requires Authentication:Enabled=true and Cql:Tls=Required", AnyCql, "--Cql:Advertise=127.0.0.1:9042")]
    [InlineData("requires Peer:Tls=Required", AnyPeer, "--Peer:Advertise=127.0.0.1:7000")]
    [InlineData("requires Metrics:TokenFile", "--Metrics:Address=[::]:9181")]
    [InlineData("requires Authentication:Enabled=true and Cql:Tls", Insecure, "--Admin:Address=0.0.0.0:9180")]
    [InlineData("requires Authentication:Enabled=true and Cql:Tls", Insecure, "--Console:Address=[::]:9080")]
    public void A_wrong_address_is_one_problem(string problem, params string[] settings)
    {
        Assert.Null(Read(settings, out var problems));
        Assert.Contains(problem, Assert.Single(problems), StringComparison.Ordinal);
    }

    private static HostOptions? Read(string[] settings, out List<string> problems)
    {
        string[] valid =
        [
            "--ClusterName=test", "--DataDirectory=/data", "--Join=127.0.0.9:7000",
            "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000", "--Admin:Address=127.0.0.1:9180",
        ];
        problems = [];
        return HostOptionsReader.Read(
            file: null, new Hashtable(), [.. valid, .. settings], problems, out _,
            static host => host == "db" ? [IPAddress.Parse("198.51.100.7")] : []);
    }
}
