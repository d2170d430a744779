using System.Text;
using Coterie.Cluster.Membership;
using Coterie.Host.Admin;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Host.Tests;

/// <summary>Tests the validation of requests to accept the loss of a node.</summary>
public sealed class LossAcceptanceTests
{
    [Fact]
    public void The_loss_of_an_unknown_node_cannot_be_accepted() =>
        Assert.Equal(404, LossAcceptance.Problem(new NodeId(Guid.NewGuid()), new NodeId(Guid.NewGuid()), ClusterMetadata.Empty, new Opinion(false))?.Status);

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"node":null}""")]
    [InlineData("""{"node":"127.0.0.1"}""")]
    [InlineData("""{"node":"6f9619ff-8b86-d011-b42d-00c04fc964ff","also":1}""")]
    [InlineData("""{"node":"6f9619ff-8b86-d011-b42d-00c04fc964ff","node":"6f9619ff-8b86-d011-b42d-00c04fc964fe"}""")]
    public async Task A_malformed_accept_loss_request_is_refused(string body) =>
        Assert.Equal(400, (await new LossAcceptance(null!).AcceptAsync(Encoding.UTF8.GetBytes(body))).Status);

    private sealed class Opinion(bool alive) : ILiveness
    {
        public event Action<NodeId, bool>? Changed
        {
            add { }
            remove { }
        }

        public bool IsAlive(NodeId other) => alive;
    }
}
