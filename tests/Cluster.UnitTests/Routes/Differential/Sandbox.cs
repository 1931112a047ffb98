using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using Cluster.Manager.Routes;
using Cluster.Model.Ids;
using Cluster.Model.Routes;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>
/// The namespaces of a comparison. Their network has only a loopback device, on which every IPv4 address is local.
/// So stacks keep their ports and URLs, and no packet can leave.
/// </summary>
internal sealed class Sandbox(string directory)
{
    private const string Setup = """
        PATH=$PATH:/usr/sbin:/sbin
        ip link set lo up
        ip route add local default dev lo
        touch hosts
        mount --bind hosts /etc/hosts
        echo 'hosts: files' >nsswitch.conf
        mount --bind nsswitch.conf /etc/nsswitch.conf
        SSL_CERT_FILE=$PWD/root.pem exec "$@"
        """;

    private readonly RouteSettings _authority = SiteRoot.Create(new ClusterId(1), TimeProvider.System.GetUtcNow());

    public string HostsFile => Path.Combine(directory, "hosts");

    /// <summary>The root certificate that both proxies trust.</summary>
    public string RootFile => Path.Combine(directory, "root.pem");

    /// <summary>Runs <see cref="ComparisonProgram"/> in new namespaces, whose processes all end with it.</summary>
    public static async Task<int> RunAsync(IEnumerable<string> arguments, TextWriter output)
    {
        DirectoryInfo scratch = Directory.CreateTempSubdirectory("cluster-traefik-");
        try
        {
            string dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
            string[] asRoot = Environment.IsPrivilegedProcess ? [] : ["--map-root-user"];
            string[] namespaces = [.. asRoot, "--net", "--pid", "--mount-proc", "--kill-child"];
            string[] program = [dotnet, typeof(Sandbox).Assembly.Location, ComparisonProgram.InsideOption];
            ProcessStartInfo start = new("unshare", [.. namespaces, "sh", "-ec", Setup, "sh", .. program, .. arguments])
            {
                WorkingDirectory = scratch.FullName,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };

            // Process ids repeat between namespaces, and the runtime names files in /tmp after them.
            start.Environment["DOTNET_EnableDiagnostics"] = "0";
            using Process process = Process.Start(start)!;
            Task<string> errors = process.StandardError.ReadToEndAsync();
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                await output.WriteLineAsync(line);
            }

            await output.WriteAsync(await errors);
            await process.WaitForExitAsync();
            return process.ExitCode;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    /// <summary>Returns the sandbox in which this process runs.</summary>
    public static Sandbox Open()
    {
        bool isConnected = NetworkInterface
            .GetAllNetworkInterfaces()
            .Any(static device => device.Name != "lo" && device.GetIPProperties().UnicastAddresses.Count > 0);
        if (isConnected)
        {
            throw new InvalidOperationException("a comparison must run in a network namespace of its own");
        }

        Sandbox sandbox = new(Environment.CurrentDirectory);
        File.WriteAllText(sandbox.RootFile, sandbox._authority.SiteRoot);
        return sandbox;
    }

    public string CreateDirectory() =>
        Directory.CreateDirectory(Path.Combine(directory, Path.GetRandomFileName())).FullName;

    /// <summary>Returns a certificate and its key as PEM.</summary>
    public string Issue(string host) => SiteRoot.Issue(_authority, host, TimeProvider.System.GetUtcNow());
}
