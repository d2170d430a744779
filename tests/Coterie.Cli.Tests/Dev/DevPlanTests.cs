using System.Collections;
using System.Net;
using Coterie.Cli.Dev;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Tests.Dev;

public sealed class DevPlanTests
{
    [Theory]
    [InlineData(1, null, "dc1 dc1")]
    [InlineData(2, null, "dc1 dc2")]
    [InlineData(1, "datacenter1", "datacenter1 datacenter1")]
    public void Data_centres_get_the_requested_names(int datacenters, string? name, string expected) =>
        Assert.Equal(expected, string.Join(' ', DevPlan.Create(2, datacenters, name, IPAddress.Loopback, oneAddress: true, "d").Select(static node => node.Datacenter)));

    [Fact]
    public void A_published_node_opens_only_its_client_ports_and_advertises_loopback()
    {
        var directory = Directory.CreateTempSubdirectory("coterie-dev-");
        try
        {
            var plan = DevPlan.Create(2, 1, null, IPAddress.Loopback, oneAddress: true, directory.FullName, cqlPort: 19042);
            DevDirectory.WriteConfiguration(DevPlan.WithDynamo(plan)[1] with { IsPublished = true }, plan, "dev");

            var options = HostOptionsReader.Read(plan[1].ConfigPath, new Hashtable(), [], [], out var bound);

            Assert.Equal("127.0.0.1:19043", $"{options?.CqlAddress}");
            Assert.Equal("0.0.0.0:19043 0.0.0.0:8001 127.0.0.1:7001", $"{bound.CqlAddress} {bound.DynamoAddress} {bound.PeerAddress}");
            Assert.Null(bound.RemoteAdminAddress);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_cluster_keeps_the_data_centre_that_it_was_made_with()
    {
        var directory = Directory.CreateTempSubdirectory("coterie-dev-");
        try
        {
            Assert.Null(DevDirectory.DatacenterOf(directory.FullName));
            var plan = DevPlan.Create(1, 1, "datacenter1", IPAddress.Loopback, oneAddress: true, directory.FullName);
            DevDirectory.WriteConfiguration(plan[0], plan, "dev");
            Assert.Equal("datacenter1", DevDirectory.DatacenterOf(directory.FullName));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
