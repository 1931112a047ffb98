using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>Builds and loads through a context, from the machine beside the hosts, which has no daemon.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed partial class RemoteBuildTests(SmallLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Stack = "laptop";
    private const string Image = "laptop/web:1";
    private const int Port = 8461;

    private readonly string _home = Directory.CreateTempSubdirectory("laptop-").FullName;

    private string Project => Path.Combine(_home, "project");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public Task Deploys_a_change_by_sending_only_that() => fixture.RunAsync(output, DeployTwiceAsync);

    private async Task DeployTwiceAsync(Lab lab, CancellationToken ct)
    {
        string identity = Path.Combine(_home, "alice.pem");
        (await lab.ClusterAsync(["cert", "issue", "alice", "--role", "operator", "--output", identity], ct)).OrThrow();
        await ClientAsync(lab, ["context", "create", "shop", "--identity", identity], ct);
        await ClientAsync(lab, ["context", "use", "shop"], ct);
        await WriteProjectAsync(ct);

        Assert.InRange(await DeployAsync(lab, "first", ct), 2_000_000, 2_200_000);
        Assert.InRange(await DeployAsync(lab, "second", ct), 1, 30_000);

        string digest = await DigestAsync(lab, ct);
        CommandResult onManager = (await lab.ClusterAsync(["image", "build", "-q", Project], ct)).OrThrow();
        Assert.Equal(digest, onManager.Output);

        string archive = Path.Combine(_home, "web.tar");
        await ClientAsync(lab, ["image", "save", "-o", archive, Image], ct);
        await ClientAsync(lab, ["stack", "rm", Stack], ct);
        await ClientAsync(lab, ["image", "rm", "--force", Image], ct);
        Assert.Equal("", await DigestAsync(lab, ct));
        await ClientAsync(lab, ["image", "load", "-i", archive], ct);
        Assert.Equal(digest, await DigestAsync(lab, ct));
        await ClientAsync(lab, ["image", "rm", "--force", Image], ct);
    }

    private async Task WriteProjectAsync(CancellationToken ct)
    {
        string assets = Directory.CreateDirectory(Path.Combine(Project, "assets")).FullName;
        for (int i = 0; i < 200; i++)
        {
            await File.WriteAllBytesAsync(
                Path.Combine(assets, $"größe {i}"),
                RandomNumberGenerator.GetBytes(10_000),
                ct
            );
        }

        File.CreateSymbolicLink(Path.Combine(Project, "current"), "version");
        await File.WriteAllTextAsync(Path.Combine(Project, "Dockerfile"), "FROM lab/web:1\nCOPY . /www/\n", ct);
        string stack = $"""
            services:
              web:
                image: {Image}
                build: .
                ports: ["{Port}:80"]
                deploy:
                  placement:
                    constraints: [node.role == worker]
            """;
        await File.WriteAllTextAsync(Path.Combine(Project, "stack.yml"), stack, ct);
    }

    /// <returns>The number of bytes that the build has sent.</returns>
    private async Task<double> DeployAsync(Lab lab, string version, CancellationToken ct)
    {
        await File.WriteAllTextAsync(Path.Combine(Project, "version"), version, ct);
        CommandResult deployed = await ClientAsync(
            lab,
            ["stack", "deploy", "--build", "-c", Path.Combine(Project, "stack.yml"), Stack],
            ct
        );
        await lab.AnswersAsync("m1", Port, ct);
        string address = $"http://{Lab.AddressOf("m1")}:{Port}/current";
        Assert.Equal(version, (await lab.ExecuteAsync("lan", ["curl", "-fsS", address], ct)).OrThrow().Output);

        Match sent = SentLine().Match(deployed.Errors);
        Assert.True(sent.Success, deployed.Errors);
        double unit = sent.Groups["unit"].Value switch
        {
            "M" => 1e6,
            "k" => 1e3,
            _ => 1,
        };
        return double.Parse(sent.Groups["number"].Value, CultureInfo.InvariantCulture) * unit;
    }

    private async Task<string> DigestAsync(Lab lab, CancellationToken ct) =>
        (
            await ClientAsync(lab, ["image", "ls", "--filter", $"reference={Image}", "--format", "{{.Digest}}"], ct)
        ).Output;

    private async Task<CommandResult> ClientAsync(Lab lab, string[] arguments, CancellationToken ct)
    {
        string[] environment = ["env", "-u", "CLUSTER_SOCKET", $"XDG_CONFIG_HOME={_home}"];
        return (await lab.ExecuteAsync("lan", [.. environment, "cluster", .. arguments], ct)).OrThrow();
    }

    [GeneratedRegex(@"^Sent (?<number>[\d.]+)(?<unit>[kM]?)B to manager", RegexOptions.Multiline)]
    private static partial Regex SentLine();
}
