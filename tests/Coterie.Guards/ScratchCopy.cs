using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;

namespace Coterie.Guards;

/// <summary>A copy of the repository in which the code that decides about data is instrumented.</summary>
internal sealed class ScratchCopy
{
    public const string Home = "artifacts/guards";

    private const string Tree = Home + "/tree";
    private const string Injected = "tests/Coterie.Guards/Injected/";

    /// <summary>All of these are always instrumented, so one build and one recording of the tests serve every folder.</summary>
    private static readonly string[] Projects = ["Replica", "Coordinator", "Repair", "Raft", "Backups", "Cluster", "Storage"];

    private readonly Instrumenter _instrumenter = new();

    /// <summary>Brings the copy up to date. Unchanged files keep their times, so the next build is incremental.</summary>
    public ScratchCopy()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var copied = new HashSet<string>();
        var files = Run("git", ".", "ls-files", "-z", "--cached", "--others", "--exclude-standard").Split('\0');
        foreach (var file in files.Where(File.Exists).Distinct().Order(StringComparer.Ordinal))
        {
            var isInstrumented = file.EndsWith(".cs", StringComparison.Ordinal) && Projects.Any(one => IsIn(file, $"src/Coterie.{one}/"));
            var bytes = isInstrumented
                ? Encoding.UTF8.GetBytes(_instrumenter.Rewrite(file, File.ReadAllText(file)))
                : File.ReadAllBytes(file);
            if (IsIn(file, "src/") || IsIn(file, "tests/Coterie.Simulator/"))
            {
                hash.AppendData(bytes);
            }

            var target = Path.Join(Tree, IsIn(file, Injected) ? $"src/Coterie.Model/{Path.GetFileName(file)}" : file);
            copied.Add(target);
            if (!File.Exists(target) || !File.ReadAllBytes(target).AsSpan().SequenceEqual(bytes))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                File.Copy(file, target, overwrite: true);
                File.WriteAllBytes(target, bytes);
            }
        }

        Directory.GetFiles(Tree, "*", SearchOption.AllDirectories)
            .Where(file => !copied.Contains(file) && !IsIn(file, $"{Tree}/artifacts/")).ToList().ForEach(File.Delete);
        Version = Convert.ToHexStringLower(hash.GetHashAndReset())[..12];
    }

    public IReadOnlyList<Branch> Branches => _instrumenter.Branches;

    /// <summary>A hash of the product and the simulator. Results hold only for the version that they were found on.</summary>
    public string Version { get; }

    /// <summary>Returns the branches in these folders and files.</summary>
    public List<Branch> BranchesIn(IReadOnlyList<string> paths) =>
        paths.FirstOrDefault(path => !Branches.Any(branch => branch.IsIn(path))) is { } bad
            ? throw new GuardsException($"{bad} has no conditions, or is in none of these projects: {string.Join(", ", Projects)}.")
            : [.. Branches.Where(branch => paths.Any(branch.IsIn))];

    /// <summary>Returns the lines of the product's tracked files that differ from this commit.</summary>
    public static ChangedLines ChangedSince(string commit) =>
        new(Run("git", ".", "diff", "--unified=0", "--no-color", "--no-ext-diff", "--dst-prefix=b/", commit, "--", "src"));

    /// <summary>Builds a project of tests/, and returns the path of its assembly.</summary>
    public static string Build(string project)
    {
        // A condition that is wrapped no longer tells the compiler what is null, which gives warnings.
        Run("bash", Tree, "-c", "source packaging/build.sh && build build \"$0\" -p:TreatWarningsAsErrors=false", $"tests/{project}");
        return Path.GetFullPath($"{Tree}/artifacts/bin/{project}/release/{project}.dll");
    }

    /// <summary>Returns a hash of the files that are named after a test class, which tells when its tests have to run again.</summary>
    public static string VersionOf(string project, string className)
    {
        var files = Directory.GetFiles($"{Tree}/tests/{project}", $"{className}.*", SearchOption.AllDirectories);
        return Convert.ToHexStringLower(SHA256.HashData([.. files.Order().SelectMany(File.ReadAllBytes)]))[..8];
    }

    private static bool IsIn(string file, string folder) => file.StartsWith(folder, StringComparison.Ordinal);

    private static string Run(string program, string directory, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new GuardsException($"This failed: {program} {string.Join(' ', arguments)}");
    }
}
