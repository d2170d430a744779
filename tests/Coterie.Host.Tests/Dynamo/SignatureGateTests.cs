using System.Net;
using Coterie.Dynamo;
using Coterie.Dynamo.Signing;
using Coterie.Host.Access;
using Coterie.Host.Dynamo;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Processes.Fixtures;
using Coterie.Server;
using Coterie.Server.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Dynamo;

public sealed class SignatureGateTests : IAuditLog
{
    private const string Secret = "the-secret";

    private static readonly IPEndPoint From = new(IPAddress.Loopback, 1);

    private readonly FakeTimeProvider _time = new();
    private readonly ServerCounters _counters = new();
    private readonly List<AuditEvent> _noted = [];
    private readonly KeyFile _file = NewFile();
    private readonly SignatureGate _gate;
    private ClusterMetadata _metadata = ClusterMetadata.Empty;

    public SignatureGateTests()
    {
        _gate = new SignatureGate(() => _metadata, _file, new SignatureLog(_counters, this, _time, NullLogger.Instance), _time);
        Give(_file.Seal("K1", Secret, default));
    }

    void IAuditLog.Record(in AuditEvent happened) => _noted.Add(happened);

    [Fact]
    public void A_key_signs_day_after_day_and_in_any_region_and_is_audited_once_an_hour()
    {
        Assert.All(Enumerable.Range(0, 20), i => Assert.Equal("ann", Admit(Request(region: $"region-{i}")).Role));
        Assert.Equal("InvalidSignatureException", Refusal(Request(secret: "another", region: "region-19")).Type);
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal("ann", Admit(Request(region: "region-19")).Role);
        Assert.Equal(["access key K1", "access key K1"], _noted.Where(static one => one.Kind == AuditKind.Login).Select(static one => one.Text));
    }

    [Fact]
    public void Only_the_latest_derived_keys_are_kept()
    {
        var signer = Signer.AllOf(_metadata.Roles)["K1"];
        var keys = Enumerable.Range(0, 100).Select(static i => new SigningKey(Secret, $"scope{i}")).ToList();
        keys.ForEach(signer.Keep);
        Assert.Equal(keys[^8..], keys.Select(key => signer.DerivedFor(key.Scope)).OfType<SigningKey>());
    }

    [Fact]
    public void A_key_that_is_revoked_while_the_body_arrives_is_refused()
    {
        var request = Request();
        Admit(request);
        var claim = _gate.CheckHeaders(request, From);
        Give(_file.Seal("K2", Secret, default));
        Assert.Equal("UnrecognizedClientException", Assert.Throws<DynamoException>(() => _gate.Admit(claim, request, From, "{}"u8)).Type);
    }

    [Fact]
    public void A_secret_decrypts_only_with_its_key_file_and_its_id()
    {
        var key = _file.Seal("K1", Secret, default);
        Assert.Equal(Secret, _file.Open(key));
        Assert.False(key.SealedSecret.SequenceEqual(_file.Seal("K1", Secret, default).SealedSecret));
        Assert.Null(_file.Open(key with { Id = "K2" }));
        Assert.Null(_file.Open(key with { SealedSecret = [1] }));
        Assert.Null(_file.Open(NewFile().Seal("K1", Secret, default) with { SealedBy = key.SealedBy }));
    }

    [Fact]
    public void A_mismatched_key_file_is_a_server_error_that_names_the_setting()
    {
        Give(NewFile().Seal("K1", Secret, default));
        var refusal = Refusal(Request());
        Assert.Equal(500, refusal.Status);
        Assert.Contains("DynamoDb:KeyFile is not the one", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_refusals_are_counted_but_only_a_few_are_audited()
    {
        for (var i = 0; i < 1_000; i++)
        {
            Refusal(Request(id: $"{Secret}{i}"));
        }

        Assert.DoesNotContain(Secret, Assert.Single(_noted).Text, StringComparison.Ordinal);
        for (var i = 0; i < 1_000; i++)
        {
            Assert.Throws<DynamoException>(() => _gate.CheckHeaders(Request(id: "none"), new IPEndPoint(i, 1)));
        }

        Assert.Equal((2_000, 60), (_counters.SignaturesRefused.Value, _noted.Count));
        _time.Advance(TimeSpan.FromMinutes(1));
        Refusal(Request(secret: "another"));
        Assert.Equal((AuditKind.LoginRefused, "ann"), (_noted[^1].Kind, _noted[^1].Role));
        Assert.Contains("941 other requests", _noted[^1].Text, StringComparison.Ordinal);
    }

    private static KeyFile NewFile()
    {
        var path = Path.Combine(Path.GetTempPath(), $"coterie-{Guid.NewGuid():N}");
        KeyFile.Create(path);
        var file = KeyFile.Read(path);
        File.Delete(path);
        return file;
    }

    private void Give(AccessKey key)
    {
        var ann = new Role("ann", Guid.Empty) { CanLogin = true };
        _metadata = _metadata with { Roles = _metadata.Roles.SetItem("ann", ann with { Keys = ann.Keys.Add(key.Id, key) }) };
    }

    private HttpRequest Request(string id = "K1", string secret = Secret, string region = "here")
    {
        var request = new DefaultHttpContext { Request = { Method = "POST", Path = "/" } }.Request;
        foreach (var (name, value) in SigningClient.Headers("db", "ListTables", "{}", id, secret, _time.GetUtcNow(), region))
        {
            request.Headers[name] = value;
        }

        return request;
    }

    private Login Admit(HttpRequest request) => _gate.Admit(_gate.CheckHeaders(request, From), request, From, "{}"u8);

    private DynamoException Refusal(HttpRequest request) => Assert.Throws<DynamoException>(() => Admit(request));
}
