using System.Net;
using Amazon.S3.Model;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>Reads an object. After a broken or stalled connection it asks for the rest of the same version.</summary>
internal sealed class S3Download(S3Connection connection, S3Address address, string key, GetObjectResponse first) : Stream
{
    private readonly string _subject = $"{address}/{key}";
    private readonly string _version = first.ETag;
    private GetObjectResponse? _response = first;
    private long _position;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length { get; } = Math.Max(0, first.ContentLength);

    public override long Position { get => _position; set => throw new NotSupportedException(); }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(connection.RetryAsync(_subject, token => ReadOnceAsync(buffer, token), sent: null, cancellationToken));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("An object is read asynchronously.");

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _response?.Dispose();
        base.Dispose(disposing);
    }

    private async Task<int> ReadOnceAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            if (_response is null)
            {
                var rest = new GetObjectRequest { BucketName = address.Bucket, Key = address.KeyOf(key) };
                rest.ByteRange = _position > 0 ? new ByteRange($"bytes={_position}-") : null;
                _response = await connection.SendAsync((s3, token) => s3.GetObjectAsync(rest, token), cancellationToken);
                if (_response.ETag != _version)
                {
                    throw new S3Exception($"{_subject} was replaced while it was read");
                }

                if (_position > 0 && _response.HttpStatusCode != HttpStatusCode.PartialContent)
                {
                    throw new S3Exception($"{_subject}: the connection broke, and the server cannot resume a download");
                }
            }

            var length = await _response.ResponseStream.ReadAsync(buffer, cancellationToken);
            _position += length;
            return length;
        }
        catch
        {
            _response?.Dispose();
            _response = null;
            throw;
        }
    }
}
