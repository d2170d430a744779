using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Coterie.Cluster.Transport;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Mistakes;

/// <summary>Rewrites a frame between nodes. For a reply, <paramref name="verb"/> is the verb of its request.</summary>
public delegate (PeerFrameHeader Header, byte[] Body) FrameChange(Verb verb, PeerFrameHeader header, byte[] body);

/// <summary>Splits the byte stream between two nodes into frames and lets a mistake rewrite them.</summary>
/// <remarks>Handshakes pass unchanged, and compressed frames pass inflated.</remarks>
public sealed class FrameTampering(FrameChange change) : IStreamTampering
{
    private const byte UnknownVerb = 250;

    private readonly Dictionary<ulong, Verb> _asked = [];
    private readonly Half _toServer = new();
    private readonly Half _toClient = new();

    /// <summary>Makes the chosen requests fail without an effect, and passes all other frames to <paramref name="change"/>.</summary>
    public static FrameTampering Dropping(Func<Verb, bool> isDropped, FrameChange? change) => new((verb, header, body) =>
        header.Kind == PeerFrameKind.Request && isDropped(verb) ? (header with { Code = UnknownVerb }, body)
        : change?.Invoke(verb, header, body) ?? (header, body));

    public byte[] ToServer(byte[] chunk) => _toServer.Pass(chunk, Rewrite);

    public byte[] ToClient(byte[] chunk) => _toClient.Pass(chunk, Rewrite);

    private delegate (PeerFrameHeader Header, byte[] Body) Change(PeerFrameHeader header, byte[] body);

    private (PeerFrameHeader Header, byte[] Body) Rewrite(PeerFrameHeader header, byte[] body)
    {
        if (header.Kind == PeerFrameKind.Request)
        {
            _asked[header.RequestId] = (Verb)header.Code;
            return change((Verb)header.Code, header, body);
        }

        return _asked.Remove(header.RequestId, out var verb) ? change(verb, header, body) : (header, body);
    }

    [SuppressMessage("Design", "CA1001", Justification = "A connection has no end that a tampering sees. The inflater has a finalizer.")]
    private sealed class Half
    {
        private readonly List<byte> _waiting = [];
        private readonly FrameInflater _inflater = new();
        private Half? _inflated;
        private bool _greeted;

        public byte[] Pass(byte[] chunk, Change change)
        {
            _waiting.AddRange(chunk);
            var passed = new ArrayBufferWriter<byte>();
            while (Size() is var size and > 0 && _waiting.Count >= size)
            {
                var piece = _waiting.GetRange(0, size).ToArray();
                _waiting.RemoveRange(0, size);
                if (_greeted)
                {
                    PassFrame(piece, change, passed);
                }
                else
                {
                    passed.Write(piece);
                    _greeted = true;
                }
            }

            return passed.WrittenSpan.ToArray();
        }

        private void PassFrame(byte[] frame, Change change, ArrayBufferWriter<byte> passed)
        {
            var header = PeerFrame.Read(frame, out var content);
            if (header.Kind == PeerFrameKind.Compressed)
            {
                var inflated = new ArrayBufferWriter<byte>();
                _inflater.Inflate(content, inflated);
                _inflated ??= new Half { _greeted = true };
                passed.Write(_inflated.Pass(inflated.WrittenSpan.ToArray(), change));
                return;
            }

            (header, var body) = change(header, content.ToArray());
            passed.Advance(PeerFrame.Write(passed.GetSpan(PeerFrame.HeaderBytes + body.Length), header, body));
        }

        private int Size() => _greeted ? PeerFrame.SizeOf(new ReadOnlySequence<byte>(_waiting.ToArray())) : Handshake.SizeOf(CollectionsMarshal.AsSpan(_waiting));
    }
}
