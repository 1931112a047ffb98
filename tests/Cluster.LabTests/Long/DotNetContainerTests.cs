using System.Formats.Tar;
using Cluster.LabTests.Labs;
using Docker.DotNet;
using Docker.DotNet.Models;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Docker.DotNet with a container of the machine. <c>Docker/DotNetLibraryTests</c> has the cluster.</summary>
[Collection(NewestClientTests.Collection)]
[Trait("Suite", "long")]
public sealed class DotNetContainerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public async Task Runs_a_command_in_a_container() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        Uri socket = new($"unix://{lab.DockerSocketOf(lab.Managers[0])}");
        using DockerClient docker = new DockerClientBuilder().WithEndpoint(socket).Build();
        CreateContainerParameters wanted = new() { Image = "lab/web:1", HostConfig = new() { PublishAllPorts = true } };
        string id = (await docker.Containers.CreateContainerAsync(wanted, ct)).ID;
        Assert.True(await docker.Containers.StartContainerAsync(id, new ContainerStartParameters(), ct));
        Assert.NotEmpty((await docker.Containers.InspectContainerAsync(id, ct)).NetworkSettings!.Ports!["80/tcp"]);

        ContainerExecCreateParameters command = new()
        {
            Cmd = ["sh", "-c", "tee /typed; echo wrong >&2; exit 3"],
            AttachStdin = true, AttachStdout = true, AttachStderr = true,
        };
        string exec = (await docker.Exec.CreateContainerExecAsync(id, command, ct)).ID;
        using (MultiplexedStream streams = await docker.Exec.StartContainerExecAsync(exec, new(), ct))
        {
            await streams.WriteAsync("hello"u8.ToArray(), 0, 5, ct);
            streams.CloseWrite();
            Assert.Equal(("hello", "wrong\n"), await streams.ReadOutputToEndAsync(ct));
        }

        Assert.Equal(3, (await docker.Exec.InspectContainerExecAsync(exec, ct)).ExitCode);
        ContainerArchiveResponse archive =
            await docker.Containers.GetArchiveFromContainerAsync(id, new() { Path = "/typed" }, statOnly: false, ct);
        await using (TarReader files = new(archive.Stream!))
            Assert.Equal(5, (await files.GetNextEntryAsync(copyData: true, ct))!.Length);

        Assert.True(await docker.Containers.StopContainerAsync(id, new ContainerStopParameters(), ct));
        Assert.Equal(0, (await docker.Containers.WaitContainerAsync(id, ct)).StatusCode);
        await docker.Containers.RemoveContainerAsync(id, new ContainerRemoveParameters(), ct);
    });
}
