using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker</c> with volumes that nobody has named: an image asks for them, or who runs it.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class AnonymousVolumeTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "unnamed", WithVolume = "with-volume:1";

    [Fact]
    public async Task They_have_names_and_outlive_their_containers() => await TryAsync(async (dockerAsync, asked) =>
    {
        await dockerAsync(["run", "--name", Name, "--entrypoint", "sh", .. asked, "-c", "echo precious >/own/file"]);
        string volume = (await dockerAsync(["inspect", "-f", "{{range .Mounts}}{{.Name}}{{end}}", Name])).Output;
        await dockerAsync(["rm", Name]);
        Assert.NotEmpty(volume);
        Assert.Contains(volume, (await dockerAsync(["volume", "ls", "-q"])).Lines);
        string[] again = ["run", "--rm", "-v", volume + ":/data", "--entrypoint", "cat", "lab/web:1", "/data/file"];
        Assert.Equal("precious", (await dockerAsync(again)).Output);
        await dockerAsync(["volume", "rm", volume]);
    });

    [Fact]
    public async Task They_go_along_where_that_is_asked_for() => await TryAsync(async (dockerAsync, asked) =>
    {
        string before = (await dockerAsync(["volume", "ls", "-q"])).Output;
        await dockerAsync(["run", "--rm", "--entrypoint", "true", .. asked]);
        await dockerAsync(["run", "--name", Name, "--entrypoint", "true", .. asked]);
        Assert.NotEqual(before, (await dockerAsync(["volume", "ls", "-q"])).Output);
        await dockerAsync(["rm", "-v", Name]);
        Assert.Equal(before, (await dockerAsync(["volume", "ls", "-q"])).Output);
    });

    /// <param name="test">Gets docker, and what asks for a volume at /own.</param>
    private Task TryAsync(Func<Func<string[], Task<CommandResult>>, string[], Task> test) => fixture.RunAsync(output, async (lab, ct) =>
    {
        try
        {
            await OkAsync(["create", "--name", Name, "lab/web:1"]);
            await OkAsync(["commit", "--change", "VOLUME /own", Name, WithVolume]);
            await OkAsync(["rm", Name]);
            foreach (string[] asked in (string[][])[["-v", "/own", "lab/web:1"], [WithVolume]]) await test(OkAsync, asked);
        }
        finally
        {
            await DockerAsync(["rm", "-f", "-v", Name]);
            await DockerAsync(["rmi", WithVolume]);
        }

        async Task<CommandResult> OkAsync(string[] arguments) => (await DockerAsync(arguments)).OrThrow();

        Task<CommandResult> DockerAsync(string[] arguments) => lab.ExecuteAsync(lab.Managers[0], [DockerClientTests.Docker, .. arguments], ct);
    });
}
