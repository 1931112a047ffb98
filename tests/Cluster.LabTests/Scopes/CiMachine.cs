using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Scopes;

/// <summary>The machine beside the hosts, with a scoped identity for both <c>cluster</c> and <c>docker</c>.</summary>
internal sealed class CiMachine(Lab lab, CancellationToken ct) : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("ci-").FullName;

    public string PathOf(string name) => Path.Combine(_home, name);

    /// <summary>Issues the identity of an operator, and makes it the context.</summary>
    public async Task LogInAsync(string user, params string[] scope)
    {
        string identity = PathOf("identity.pem");
        (
            await lab.ClusterAsync(["cert", "issue", user, "--role", "operator", "--output", identity, .. scope], ct)
        ).OrThrow();
        foreach (string part in new[] { "ca", "cert", "key" })
        {
            File.Copy(identity, PathOf($"{part}.pem"));
        }

        await OkAsync("cluster", "context", "create", "lab", "--identity", identity);
        await OkAsync("cluster", "context", "use", "lab");
    }

    /// <summary>Returns the file's path.</summary>
    public async Task<string> WriteAsync(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        await File.WriteAllTextAsync(PathOf(name), text, ct);
        return PathOf(name);
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> OkAsync(params string[] command) => (await RunAsync(command)).OrThrow().Output;

    /// <summary>Runs a command that must fail with these words.</summary>
    public async Task IsRefusedAsync(string words, params string[] command)
    {
        CommandResult result = await RunAsync(command);
        Assert.True(
            result.ExitCode != 0 && result.Errors.Contains(words, StringComparison.OrdinalIgnoreCase),
            $"{string.Join(' ', command)} ended with {result.ExitCode}, and not with '{words}':\n{result.Output}\n{result.Errors}"
        );
    }

    public Task<CommandResult> RunAsync(params string[] command)
    {
        string[] environment =
        [
            "env",
            "-u",
            "CLUSTER_SOCKET",
            $"XDG_CONFIG_HOME={_home}",
            $"DOCKER_HOST=tcp://{Lab.AddressOf(lab.Managers[0])}:2376",
            "DOCKER_TLS_VERIFY=1",
            $"DOCKER_CERT_PATH={_home}",
        ];
        string program = command[0] == "docker" ? DockerClientTests.Docker : command[0];
        return lab.ExecuteAsync("lan", [.. environment, program, .. command[1..]], ct);
    }

    public void Dispose() => Directory.Delete(_home, recursive: true);
}
