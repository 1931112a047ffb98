using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Client.Contexts;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using UserRole = Cluster.Api.V1.UserRole;

namespace Cluster.UnitTests.Build;

/// <summary>A machine without a daemon: it has a project directory, and the command line with a context.</summary>
internal sealed class RemoteClient : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("client-").FullName;

    public string Project => Path.Combine(_home, "project");

    public static async Task<RemoteClient> CreateAsync(RunningManager issuer, UserRole role, params string[] managers)
    {
        RemoteClient client = new();
        using X509Certificate2 certificate = await issuer.IssueUserAsync("alice", role);
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        ContextStore contexts = new(client.VariableOf);
        await contexts.CreateAsync(
            "shop",
            IdentityBundle.Create(managers, certificate.RawData, key, issuer.Root.RawData)
        );
        contexts.Use("shop");
        client.Write("Dockerfile", "FROM scratch");
        return client;
    }

    public static byte[] RandomBytes(int count, int seed = 1)
    {
        byte[] bytes = new byte[count];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    public string PathOf(string name) => Path.GetFullPath(name, Project);

    public string Write(string name, string text) => Write(name, System.Text.Encoding.UTF8.GetBytes(text));

    public string Write(string name, byte[] content)
    {
        string path = PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    public Task<CliResult> RunAsync(string[] arguments, CancellationToken interrupt = default) =>
        CliResult.OfAsync(VariableOf, secret: null, arguments, interrupt: interrupt);

    /// <summary>Runs a command that must succeed.</summary>
    public async Task<CliResult> OkAsync(params string[] arguments)
    {
        CliResult result = await RunAsync(arguments);
        return result.ExitCode == 0 ? result : throw new InvalidOperationException(result.Error);
    }

    public Task<CliResult> BuildAsync(params string[] flags) => OkAsync(["image", "build", .. flags, Project]);

    public void Dispose() => Directory.Delete(_home, recursive: true);

    private string? VariableOf(string name) => name == "HOME" ? _home : null;
}
