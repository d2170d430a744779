using Coterie.AspireHosting;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>A Coterie cluster in an app host. <see cref="CoterieBuilderExtensions.AddCoterie"/> makes one.</summary>
public sealed class CoterieResource : Resource, IResourceWithConnectionString
{
    internal CoterieResource(string name)
        : base(name) => LocalConnectionString = new LocalConnectionString(name);

    /// <summary>
    /// The connection string, in the form that the DataStax C# driver reads: <c>Contact Points=127.8.3.1,127.8.3.2,127.8.3.3;Port=9042</c>. Its value is there once the
    /// application has started. When the application is published, it is the parameter <c>NAME-connection-string</c>.
    /// </summary>
    public ReferenceExpression ConnectionStringExpression =>
        PublishedConnectionString is { } parameter ? ReferenceExpression.Create($"{parameter}") : ReferenceExpression.Create($"{LocalConnectionString}");

    internal LocalConnectionString LocalConnectionString { get; }

    /// <summary>Null: the application is run, and not published.</summary>
    internal ParameterResource? PublishedConnectionString { get; init; }

    internal List<NodeResource> Nodes { get; } = [];

    /// <summary>Null: the data goes away with the app host.</summary>
    internal string? DataDirectory { get; set; }

    internal List<string> InitScripts { get; } = [];
}
