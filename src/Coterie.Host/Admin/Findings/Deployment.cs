namespace Coterie.Host.Admin.Findings;

/// <summary>
/// The service manager that runs a node. It determines the commands that messages suggest for starting the node, reading its log and
/// renewing its certificate.
/// </summary>
/// <param name="Name">The value of <see cref="StatusReport.RunBy"/>.</param>
/// <param name="Start">How to start a node that is down, as the end of a sentence.</param>
/// <param name="Log">Where a node's log is, as the end of a sentence.</param>
internal sealed record Deployment(string? Name, string Start, string Log)
{
    private static readonly string[] UnitFolders = ["/etc/systemd/system", "/lib/systemd/system", "/usr/lib/systemd/system"];

    public static Deployment Dev { get; } =
        new("dev", ": `coterie start --config FILE`, with the `coterie.json` in its data directory", " in its data directory");

    public static Deployment Systemd { get; } = new("systemd", ": `systemctl start coterie`", ": `journalctl -u coterie`")
    {
        Check = "check the service with 'systemctl status coterie' and 'journalctl -u coterie'",
    };

    public static Deployment Kubernetes { get; } =
        new("kubernetes", ": `kubectl describe pod POD` says why a pod does not run", ": `kubectl logs POD`")
        {
            Check = "check the pod with 'kubectl describe pod POD' and 'kubectl logs POD'",
            Renew = "Raise the chart's `tls.generation` with `helm upgrade`, and add `--no-hooks` if the certificate has expired. "
                + "With `tls.existingSecret`, renew that secret instead. No restart is needed.",
        };

    public static Deployment Unknown { get; } = new(null, "", "");

    /// <summary>The deployment that this process's environment shows. It is never <see cref="Dev"/>.</summary>
    public static Deployment Here { get; } =
        Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not null ? Kubernetes
        : UnitFolders.Any(static folder => File.Exists(Path.Combine(folder, "coterie.service"))) ? Systemd
        : Unknown;

    /// <summary>How to find out why a node does not answer, as a clause. Null if there is no service manager to ask.</summary>
    public string? Check { get; private init; }

    /// <summary>How to renew a node's certificate, as whole sentences.</summary>
    public string Renew { get; private init; } = "Run `coterie cert node HOST --out NEW` where `authority.key` is. "
        + "Copy the two files over the node's `Tls:Certificate` and `Tls:Key`; no restart is needed.";

    public static Deployment Named(string? name) => Array.Find([Dev, Systemd, Kubernetes], one => one.Name == name) ?? Unknown;
}
