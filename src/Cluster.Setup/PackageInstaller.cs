using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>Copies a package to a host, installs it with apt, and sees that its daemon runs.</summary>
internal static class PackageInstaller
{
    /// <summary>Held during an installation, which goes on if its client disappears.</summary>
    public const string LockFile = "/run/cluster-install.lock";

    private const string UploadDirectory = "/var/cache/cluster-install";

    /// <summary>The host checks that the package has arrived whole, and is what its name says.</summary>
    public static async Task UploadAsync(SshHost host, PackageFile package, CancellationToken ct)
    {
        string sum = await package.VerifyAsync(ct);
        string expected = ShellText.Quote($"cluster {package.Version} {package.Architecture}");
        string script = $$"""
            set -e
            install -d -m 755 {{UploadDirectory}}
            part=$(mktemp {{UploadDirectory}}/part.XXXXXX)
            trap 'rm -f "$part"' EXIT
            cat >"$part"
            [ "$(sha256sum <"$part")" = "{{sum}}  -" ] || { echo "the copy has another checksum" >&2; exit 1; }
            actual=$(dpkg-deb --show --showformat '${Package} ${Version} ${Architecture}' "$part")
            [ "$actual" = {{expected}} ] || { echo "despite its name, it contains $actual" >&2; exit 1; }
            chmod 644 "$part"
            mv "$part" {{PathOf(package)}}
            """;
        await using FileStream file = File.OpenRead(package.Location);
        await host.Shell.RunAsync($"copying {package.Name}", script, Privilege.Root, file, ct);
    }

    /// <summary>
    /// Installs what <see cref="UploadAsync"/> has copied. apt writes to a file, so a lost connection does not interrupt
    /// it. The second attempt is for package lists that are out of date, and for an installation that was interrupted.
    /// </summary>
    /// <param name="host">The host.</param>
    /// <param name="package">The package.</param>
    /// <param name="isFirst">A new machine may have no package lists, and would then skip recommended packages.</param>
    /// <param name="ct">Stops waiting.</param>
    public static Task InstallAsync(SshHost host, PackageFile package, bool isFirst, CancellationToken ct)
    {
        string script = $$"""
            export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
            exec 9>{{LockFile}}
            flock 9
            log=$(mktemp)
            trap 'rm -f "$log" {{PathOf(package)}}; rmdir {{UploadDirectory}} 2>/dev/null' EXIT
            update() { apt-get update -q || true; }
            add() {
                apt-get install -q -y --no-remove --allow-downgrades -o DPkg::Lock::Timeout=600 \
                    -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold \
                    {{PathOf(package)}}
            }
            {
                {{(isFirst ? "update" : ":")}}
                add || { dpkg --force-confdef --force-confold --configure -a; update; add; }
            } </dev/null >"$log" 2>&1 9>&- || { tail -n 20 "$log" >&2; exit 1; }
            """;
        return host.Shell.RunAsync($"installing {package.Name}", script, Privilege.Root, ct);
    }

    /// <summary>
    /// The package restarts the daemon, unless a policy of the host forbids that or the installation was interrupted.
    /// </summary>
    /// <param name="host">The host.</param>
    /// <param name="version">The version that must run, or null for any.</param>
    /// <param name="polling">Limits the wait.</param>
    /// <param name="ct">Stops waiting.</param>
    public static async Task EnsureRunningAsync(SshHost host, string? version, Polling polling, CancellationToken ct)
    {
        await host.Shell.RunAsync("starting clusterd", "systemctl start clusterd.service", Privilege.Root, ct);
        string running = await WaitForDaemonAsync(host, polling, ct);
        if (version is null || running == version)
        {
            return;
        }

        await host.Shell.RunAsync("restarting clusterd", "systemctl restart clusterd.service", Privilege.Root, ct);
        running = await WaitForDaemonAsync(host, polling, ct);
        if (running != version)
        {
            throw new CliException(
                $"{host} runs clusterd {running}, not {version}: see 'systemctl cat clusterd' there"
            );
        }
    }

    private static async Task<string> WaitForDaemonAsync(SshHost host, Polling polling, CancellationToken ct)
    {
        string version = "";
        await polling.UntilAsync(
            async () =>
            {
                GetNodeStatusResponse status = await host.GetStatusAsync(ct);
                version = status.DaemonVersion;
                return status.State == LocalNodeState.Starting ? $"clusterd on {host} is starting" : null;
            },
            ct
        );
        return version;
    }

    /// <summary>The version has no character that a shell would interpret.</summary>
    private static string PathOf(PackageFile package) => $"{UploadDirectory}/cluster_{package.Version}.deb";
}
