using System.Buffers;
using Coterie.Model.Messages;

namespace Coterie.Model.Tests.Messages;

public sealed class NodeQuestionTests
{
    [Fact]
    public void A_question_and_its_answer_have_these_bytes()
    {
        var question = new ArrayBufferWriter<byte>();
        new NodeQuestion("/repair", "{}"u8.ToArray()).Write(question);
        var reply = new ArrayBufferWriter<byte>();
        new NodeQuestionReply(202, "text", "ok").Write(reply);

        Assert.Equal("072F726570616972027B7D", Convert.ToHexString(question.WrittenSpan));
        Assert.Equal("00CA0474657874026F6B", Convert.ToHexString(reply.WrittenSpan));
        Assert.Equal("/repair", NodeQuestion.Read(question.WrittenSpan).Path);
        Assert.Equal(new NodeQuestionReply(202, "text", "ok"), NodeQuestionReply.Read(reply.WrittenSpan));
    }

    [Fact]
    public void An_oversized_question_is_malformed()
    {
        var question = new ArrayBufferWriter<byte>();
        new NodeQuestion("/repair", new byte[Limits.NodeQuestionBytesMax + 1]).Write(question);

        Assert.Throws<MalformedDataException>(() => NodeQuestion.Read(question.WrittenSpan));
    }
}
