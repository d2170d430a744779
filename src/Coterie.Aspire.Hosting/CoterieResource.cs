using Coterie.AspireHosting;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>A Coterie cluster in an app host, created by <see cref="CoterieBuilderExtensions.AddCoterie"/>.</summary>
public sealed class CoterieResource : Resource, IResourceWithConnectionString
{
    internal CoterieResource(string name)
        : base(name) => LocalConnectionString = new LocalConnectionString(name);

    /// <summary>
    /// The connection string, in the DataStax C# driver's format: <c>Contact Points=127.8.3.1,127.8.3.2,127.8.3.3;Port=9042</c>. It is
    /// available once the application has started. In a published application it is the parameter <c>NAME-connection-string</c>.
    /// </summary>
    public ReferenceExpression ConnectionStringExpression =>
        PublishedConnectionString is { } parameter ? ReferenceExpression.Create($"{parameter}") : ReferenceExpression.Create($"{LocalConnectionString}");

    internal LocalConnectionString LocalConnectionString { get; }

    /// <summary>The parameter that holds the connection string when the application is being published; otherwise null.</summary>
    internal ParameterResource? PublishedConnectionString { get; init; }

    internal List<NodeResource> Nodes { get; } = [];

    /// <summary>The directory that keeps the data between runs. Null if the data is deleted when the app host exits.</summary>
    internal string? DataDirectory { get; set; }

    internal List<string> InitScripts { get; } = [];
}
