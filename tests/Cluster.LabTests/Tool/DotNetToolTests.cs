using System.Runtime.InteropServices;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tool;

/// <summary>The command line as a .NET tool, on the machine beside the hosts, which has no daemon.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class DotNetToolTests(SmallLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Stack = "tool";

    private static readonly string PackageScript = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "package");

    /// <summary>The runtime is in ROOT/shared/NAME/VERSION.</summary>
    private static readonly string DotNetRoot = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());

    private readonly string _home = Directory.CreateTempSubdirectory("cluster-tool-").FullName;

    private string Tools => Path.Combine(_home, "tools");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public Task Installs_from_its_package_and_deploys_through_a_context() => fixture.RunAsync(output, DeployAsync);

    private async Task DeployAsync(Lab lab, CancellationToken ct)
    {
        await InstallAsync(ct);
        Assert.Equal((await lab.ClusterAsync(["--version"], ct)).Output, await RunToolAsync(lab, ["--version"], ct));

        string identity = Path.Combine(_home, "tina.pem");
        (await lab.ClusterAsync(["cert", "issue", "tina", "--role", "operator", "--output", identity], ct)).OrThrow();
        await RunToolAsync(lab, ["context", "create", "shop", "--identity", identity], ct);
        await RunToolAsync(lab, ["context", "use", "shop"], ct);

        string file = Path.Combine(_home, "stack.yml");
        await File.WriteAllTextAsync(file, "services: {web: {image: 'lab/web:1', environment: [FROM=tool]}}", ct);
        await RunToolAsync(lab, ["stack", "deploy", "-c", file, Stack], ct);
        Assert.Equal("tool", await RunToolAsync(lab, ["task", "exec", $"{Stack}_web.1", "sh", "-c", "echo $FROM"], ct));
        await RunToolAsync(lab, ["stack", "rm", Stack], ct);
    }

    private async Task InstallAsync(CancellationToken ct)
    {
        // The script writes as the user who called sudo.
        File.SetUnixFileMode(_home, (UnixFileMode)0b111_111_111);
        string feed = Path.Combine(_home, "feed");
        (await Command.RunAsync(PackageScript, ["--format", "tool", "--output", feed], ct)).OrThrow();

        string[] install = ["tool", "install", "Cluster.Cli", "--source", feed, "--tool-path", Tools];
        (await Command.RunAsync(Path.Combine(DotNetRoot, "dotnet"), install, ct)).OrThrow();
    }

    private async Task<string> RunToolAsync(Lab lab, string[] arguments, CancellationToken ct)
    {
        string[] environment = ["env", "-u", "CLUSTER_SOCKET", $"XDG_CONFIG_HOME={_home}", $"DOTNET_ROOT={DotNetRoot}"];
        string[] command = [.. environment, Path.Combine(Tools, "cluster"), .. arguments];
        return (await lab.ExecuteAsync("lan", command, ct)).OrThrow().Output;
    }
}
