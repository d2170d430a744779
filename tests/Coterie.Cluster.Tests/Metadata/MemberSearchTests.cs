using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Cluster.Tests.Metadata;

/// <summary>Tests the search for a member that is running at another address, from both the requester's and the responder's side.</summary>
public sealed class MemberSearchTests : IMessenger, IMetadataView, IReplyChannel
{
    private static readonly NodeId Self = IdOf(1);
    private static readonly NodeId Member = IdOf(2);

    private readonly Dictionary<IPEndPoint, (ReplyStatus Status, byte[] Body)> _there = [];
    private readonly MemberSearch _search;
    private IPEndPoint? _told;
    private (ReplyStatus Status, IPEndPoint? There)? _answer;

    public MemberSearchTests() =>
        _search = new MemberSearch(new MetadataIdentity(Self, AddressOf(1)), this, this, _ => _told, NullLogger<MemberSearch>.Instance);

    event Action<ClusterMetadata, ClusterMetadata>? IMetadataView.Changed
    {
        add { }
        remove { }
    }

    /// <summary>The member is at address 2, and another node is at address 3.</summary>
    public ClusterMetadata Current { get; } = ClusterMetadata.Empty with
    {
        Nodes = ClusterMetadata.Empty.Nodes.Add(Member, NodeAt(2)).Add(IdOf(3), NodeAt(3)),
    };

    [Fact]
    public async Task A_node_that_fails_the_query_still_counts_as_reachable()
    {
        _there[AddressOf(3)] = (ReplyStatus.Failed, []);
        _there[AddressOf(4)] = (ReplyStatus.Ok, FindMemberMessage.Answer(null));

        Assert.Equal((null, 2), await _search.FindElsewhereAsync(Member, [AddressOf(1), AddressOf(3), AddressOf(4), AddressOf(5)], CancellationToken.None));
    }

    [Fact]
    public async Task One_node_that_knows_another_address_of_the_member_is_enough()
    {
        _there[AddressOf(3)] = (ReplyStatus.Ok, FindMemberMessage.Answer(null));
        _there[AddressOf(4)] = (ReplyStatus.Ok, FindMemberMessage.Answer(AddressOf(9)));

        Assert.Equal((AddressOf(9), 2), await _search.FindElsewhereAsync(Member, [AddressOf(3), AddressOf(4)], CancellationToken.None));
    }

    /// <param name="asked">The node that replies: 2 is the member itself, 3 is another node that is asked about it.</param>
    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task A_member_that_answers_anyone_is_alive(int asked, bool isAlive)
    {
        _there[AddressOf(asked)] = (ReplyStatus.Ok, FindMemberMessage.Answer(AddressOf(2)));

        Assert.Equal(isAlive, await _search.AnswersAnyoneAsync(Member, CancellationToken.None));
        Assert.True(await _search.AnswersAnyoneAsync(Self, CancellationToken.None));
    }

    /// <param name="here">The address of the node that claims to be the member.</param>
    /// <param name="told">The address that the member has announced, or 0 for none.</param>
    /// <param name="answers">The address at which a node with the member's identity replies, or 0 for none.</param>
    /// <param name="found">The address in the reply to the requester, or 0 for none.</param>
    [Theory]
    [InlineData(7, 0, 2, 2)]
    [InlineData(7, 0, 0, 0)]
    [InlineData(7, 8, 8, 8)]
    [InlineData(7, 7, 7, 0)]
    [InlineData(2, 8, 8, 8)]
    [InlineData(2, 0, 2, 0)]
    public void A_member_is_probed_at_its_known_and_its_announced_address(int here, int told, int answers, int found)
    {
        _told = told == 0 ? null : AddressOf(told);
        if (answers != 0)
        {
            _there[AddressOf(answers)] = (ReplyStatus.Ok, FindMemberMessage.Answer(AddressOf(answers)));
        }

        Ask(new FindMemberMessage(Member, AddressOf(here), AsksOthers: true));

        Assert.Equal((ReplyStatus.Ok, found == 0 ? null : AddressOf(found)), _answer);
    }

    [Fact]
    public void The_sought_member_answers_and_a_forwarded_query_is_not_forwarded_again()
    {
        _there[AddressOf(2)] = (ReplyStatus.Ok, FindMemberMessage.Answer(AddressOf(2)));
        Ask(new FindMemberMessage(Self, AddressOf(7), AsksOthers: false));
        Assert.Equal((ReplyStatus.Ok, AddressOf(1)), _answer);

        Ask(new FindMemberMessage(Member, AddressOf(7), AsksOthers: false));
        Assert.Equal((ReplyStatus.Ok, null), _answer);
    }

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        Assert.Equal(Verb.FindMember, verb);
        var (status, answer) = _there.GetValueOrDefault(target, (ReplyStatus.Unreachable, []));
        sink.OnReply(slot, status, answer);
    }

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        Assert.Null(_answer);
        _answer = (status, FindMemberMessage.ReadAnswer(body));
    }

    private void Ask(FindMemberMessage question)
    {
        _answer = null;
        _search.Handle(new Request(IdOf(3), Verb.FindMember, question.ToBytes(), 0, new ReplyTo(this, 1)));
    }

    private static NodeInfo NodeAt(int number) => new(IdOf(number), AddressOf(number), AddressOf(number), AddressOf(number), "dc1", "r1", []);

    private static NodeId IdOf(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static IPEndPoint AddressOf(int number) => new(new IPAddress([10, 0, 0, (byte)number]), 7000);
}
