using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Coterie.Manual.Tests;

/// <summary>Compiles samples as a new project would: with nullable references, its SDK's implicit usings and the JSON generator.</summary>
internal static class SampleCompiler
{
    private const string ConsoleSdk = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Net.Http.Json;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private const string WebSdk = ConsoleSdk + """
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.Hosting;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.AspNetCore.Routing;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Hosting;
        global using Microsoft.Extensions.Logging;
        """;

    private const string AspireSdk = ConsoleSdk + """
        global using Aspire.Hosting;
        global using Aspire.Hosting.ApplicationModel;
        """;

    private static readonly MetadataReference[] References =
        [.. Listed("references.txt").Select(static file => MetadataReference.CreateFromFile(file))];

    private static readonly IIncrementalGenerator[] Generators =
    [
        .. Listed("generators.txt").SelectMany(static file => Assembly.LoadFrom(file).GetExportedTypes())
            .Where(static type => type.IsDefined(typeof(GeneratorAttribute)))
            .Select(static type => (IIncrementalGenerator)Activator.CreateInstance(type)!),
    ];

    /// <summary>Returns the errors and warnings of a page's samples, with their lines on the page.</summary>
    public static List<Diagnostic> Problems(SamplePage page) =>
    [
        .. page.Blocks.SelectMany(static block => block.GetDiagnostics()).Concat(page.Programs.SelectMany(Compile))
            // Every SDK turns off CS1701 and CS1702, which say that a library was built for an earlier version of its dependency.
            .Where(static found => found is { Severity: >= DiagnosticSeverity.Warning, Id: not ("CS1701" or "CS1702") }),
    ];

    private static IEnumerable<Diagnostic> Compile(string program)
    {
        var sdk = program.Contains("DistributedApplication.Create", StringComparison.Ordinal) ? AspireSdk
            : program.Contains("WebApplication.Create", StringComparison.Ordinal) ? WebSdk
            : ConsoleSdk;
        var tree = CSharpSyntaxTree.ParseText(program);
        var hasStatements = tree.GetCompilationUnitRoot().Members.Any(SyntaxKind.GlobalStatement);
        var options = new CSharpCompilationOptions(
            hasStatements ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
            warningLevel: Environment.Version.Major,
            nullableContextOptions: NullableContextOptions.Enable);
        var written = CSharpCompilation.Create("Sample", [tree, CSharpSyntaxTree.ParseText(sdk)], References, options);
        CSharpGeneratorDriver.Create(Generators).RunGeneratorsAndUpdateCompilation(written, out var whole, out var ofGenerators);
        return ofGenerators.Concat(whole.GetDiagnostics());
    }

    private static string[] Listed(string file) => File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, file));
}
