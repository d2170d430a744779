using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>An admin API request forwarded to another node, so that any node can report on the whole cluster.</summary>
/// <param name="Path">The path in the target node's admin API.</param>
/// <param name="Body">The JSON body if the request starts an operation; otherwise empty.</param>
public readonly record struct NodeQuestion(string Path, ReadOnlyMemory<byte> Body)
{
    /// <summary>Deserializes the body of an admin request. Returns null if it is not a valid request of this type.</summary>
    public static T? Parse<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(body.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteBlock(Encoding.UTF8.GetBytes(Path));
        destination.WriteBlock(Body.Span);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static NodeQuestion Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var path = Encoding.UTF8.GetString(reader.ReadBlock(Limits.NodeQuestionBytesMax, "the path of a question"));
        var question = new NodeQuestion(path, reader.ReadBlock(Limits.NodeQuestionBytesMax, "the body of a question").ToArray());
        reader.ExpectEnd("a question to a node");
        return question;
    }
}

/// <summary>A node's reply to a forwarded admin request.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="ContentType">The HTTP content type.</param>
public readonly record struct NodeQuestionReply(int Status, string ContentType, string Text)
{
    public const string TextType = "text/plain; charset=utf-8";
    public const string JsonType = "application/json; charset=utf-8";

    private const int ContentTypeBytesMax = 256;

    public static NodeQuestionReply Line(int status, string line) => new(status, TextType, $"{line}\n");

    public static NodeQuestionReply Json<T>(T answer, JsonTypeInfo<T> type) => new(200, JsonType, JsonSerializer.Serialize(answer, type));

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt16((ushort)Status);
        destination.WriteBlock(Encoding.UTF8.GetBytes(ContentType));
        destination.WriteBlock(Encoding.UTF8.GetBytes(Text));
    }

    /// <exception cref="MalformedDataException">The reply is invalid.</exception>
    public static NodeQuestionReply Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var status = reader.ReadUInt16();
        var contentType = Encoding.UTF8.GetString(reader.ReadBlock(ContentTypeBytesMax, "the type of an answer"));
        var text = Encoding.UTF8.GetString(reader.ReadBlock(Limits.NodeAnswerBytesMax, "an answer"));
        reader.ExpectEnd("the answer of a node");
        return new NodeQuestionReply(status, contentType, text);
    }
}
