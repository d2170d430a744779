using System.Net;
using Coterie.Cli.Dev;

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
