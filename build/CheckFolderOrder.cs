// An MSBuild task, which Directory.Build.targets compiles against .NET Standard 2.0. It is part of no project.
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Microsoft.Build.Framework;

/// <summary>
/// Fails the build if a file uses a type or an extension member from a folder that comes after the file's own
/// folder in <see cref="Order"/>.
/// </summary>
/// <remarks>
/// The task searches the source text, which takes a fraction of the time of a semantic analysis. A name counts as a
/// use if its namespace is imported, encloses the file, or qualifies the name. So a member or a string that is
/// spelled like such a type counts too.
/// </remarks>
public sealed class CheckFolderOrder : Microsoft.Build.Utilities.Task
{
    private const string Where = "see the folders in Directory.Build.targets";

    private static readonly Regex CommentLine = Lines(@"^ *//.*");
    private static readonly Regex Namespace = Lines(@"^namespace ([\w.]+)");
    private static readonly Regex Using = Lines(@"^(?<global>global )?using (?:(?<alias>\w+) = )?(?:global::)?(?<name>[\w.]+);");
    private static readonly Regex TypeName =
        Lines(@"^(?:[a-z]+ )*(?:class|struct|interface|enum|record(?: class| struct)?|delegate [^(\n]+) (\w+)");
    private static readonly Regex ExtensionMethod = Lines(@"\b(\w+)(?:<[\w, ]+>)?\(\s*this \w");
    private static readonly Regex ExtensionBlock = Lines(@"^    extension\b(?s:.*?)^    }");
    private static readonly Regex BlockMember = Lines(@"^ {8}(?:public|internal) .*? (\w+)(?:<[\w, ]+>)?(?:\(| =>| \{|$)");
    private static readonly Regex Name = Lines(@"\b[A-Z]\w*");
    private static readonly Regex Qualifier = new Regex(@"(\w+)\s*(?:\.|::)\s*\G", RegexOptions.RightToLeft);

    /// <summary>The project's folders from the lowest to the highest, separated by white space.</summary>
    [Required]
    public string Order { get; set; }

    /// <summary>The source files, relative to the project.</summary>
    [Required]
    public string[] Files { get; set; }

    /// <summary>The namespaces that the project imports into every file.</summary>
    public string[] Usings { get; set; } = new string[0];

    public override bool Execute()
    {
        var order = Order.Split((char[])null, StringSplitOptions.RemoveEmptyEntries).ToList();
        var sources = Files.Select(path => new Source(path, order)).ToList();
        foreach (var source in sources.Where(source => source.Rank < 0))
        {
            Report(source, 0, $"The folder {source.Folder} is not in the order of folders");
        }

        foreach (var folder in order.Except(sources.Select(source => source.Folder)))
        {
            Log.LogError($"The folder {folder} is in the order of folders, but has no source file: {Where}.");
        }

        var declarations = sources.SelectMany(DeclarationsOf).ToLookup(declaration => declaration.Name);
        var globalUsings = sources.SelectMany(source => source.Usings).Where(one => one.Groups["global"].Success).ToList();
        foreach (var source in sources.Where(source => source.Rank >= 0))
        {
            Check(source, source.Usings.Concat(globalUsings).ToList(), declarations);
        }

        return !Log.HasLoggedErrors;
    }

    private static Regex Lines(string pattern) => new Regex(pattern, RegexOptions.Multiline);

    private static IEnumerable<string> Captures(Regex pattern, string text) =>
        pattern.Matches(text).Cast<Match>().Select(match => match.Groups[1].Value);

    private static bool EndsWithName(string space, string name) => ("." + space).EndsWith("." + name, StringComparison.Ordinal);

    private static IEnumerable<(string Name, Source Source, bool IsExtension)> DeclarationsOf(Source source)
    {
        var inBlocks = ExtensionBlock.Matches(source.Code).Cast<Match>().SelectMany(block => Captures(BlockMember, block.Value));
        var extensions = Captures(ExtensionMethod, source.Code).Concat(inBlocks).Select(name => (name, source, true));
        return Captures(TypeName, source.Code).Select(name => (name, source, false)).Concat(extensions);
    }

    private void Check(Source source, List<Match> usings, ILookup<string, (string Name, Source Source, bool IsExtension)> declarations)
    {
        var imported = usings.Select(one => one.Groups["name"].Value).Concat(Usings).ToList();
        var aliases = usings.Select(one => one.Groups["alias"].Value).ToList();
        var reported = new HashSet<string>();
        foreach (Match name in Name.Matches(source.Code))
        {
            foreach (var (_, owner, isExtension) in declarations[name.Value].Where(one => one.Source.Rank > source.Rank))
            {
                var isInScope = (source.Space + ".").StartsWith(owner.Space + ".", StringComparison.Ordinal)
                    || imported.Any(space => EndsWithName(owner.Space, space));
                var qualifier = Qualifier.Match(source.Code, name.Index).Groups[1].Value;
                var isUsed = isExtension || qualifier.Length == 0 || aliases.Contains(qualifier)
                    ? isInScope
                    : EndsWithName(owner.Space, qualifier);
                if (isUsed && reported.Add(name.Value))
                {
                    Report(source, name.Index, $"The folder {source.Folder} may not use {name.Value} from the later folder {owner.Folder}");
                }
            }
        }
    }

    private void Report(Source source, int offset, string problem)
    {
        var line = 1 + source.Code.Take(offset).Count(character => character == '\n');
        Log.LogError(null, null, null, Path.GetFullPath(source.File), line, 0, 0, 0, $"{problem}: {Where}.");
    }

    private sealed class Source
    {
        public Source(string file, List<string> order)
        {
            var folder = Path.GetDirectoryName(file).Replace('\\', '/');
            File = file;
            Folder = folder.Length > 0 ? folder : ".";
            Rank = order.IndexOf(Folder);
            Code = CommentLine.Replace(System.IO.File.ReadAllText(file).Replace("\r", ""), "");
            Space = Namespace.Match(Code).Groups[1].Value;
            Usings = Using.Matches(Code).Cast<Match>().ToList();
        }

        public string File { get; }

        public string Folder { get; }

        /// <summary>The folder's place in the order, or -1 if it has none.</summary>
        public int Rank { get; }

        public string Code { get; }

        /// <summary>The file's namespace. It may differ from the folder, because released namespaces are kept.</summary>
        public string Space { get; }

        public List<Match> Usings { get; }
    }
}
