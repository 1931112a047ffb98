using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>Devices that a file of the node explains (CDI), as drivers of graphics cards write them.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class NamedDeviceTests(EngineFixture fixture)
{
    private const string Place = "/var/run/cdi", Kind = "lab.test/thing";

    [Fact]
    public async Task Gives_all_that_the_file_says_where_the_node_allows_devices()
    {
        string driver = Path.Combine(fixture.Options.StateDirectory, "driver"), finished = driver + ".finished";
        string file = $"{Place}/{fixture.Options.Namespace}.json";
        await File.WriteAllTextAsync(driver, "the driver\n", EngineFixture.Ct);
        Directory.CreateDirectory(Place);
        try
        {
            await File.WriteAllTextAsync(file, $$$"""
                {"cdiVersion": "0.6.0", "kind": "{{{Kind}}}", "containerEdits": {"env": ["KIND=thing"]},
                 "devices": [{"name": "one", "containerEdits": {
                    "deviceNodes": [{"path": "/dev/thing", "hostPath": "/dev/zero", "permissions": "r"}], "env": ["THING=one"],
                    "mounts": [{"hostPath": "{{{driver}}}", "containerPath": "/lib/driver", "options": ["ro", "nosuid", "nodev", "bind"]}],
                    "hooks": [{"hookName": "createRuntime", "path": "/bin/busybox", "args": ["busybox", "touch", "{{{finished}}}"]}]}}]}
                """, EngineFixture.Ct);
            Assert.Contains("start its clusterd with --allow devices", Plan("one").Error!.Message, StringComparison.Ordinal);
            (_, string stdout, _) = await fixture.RunAsync(EngineFixture.Plan(Plan("one", AllowedPrivileges.Devices).Value.Container));
            Assert.Equal("c\nread\nthing one\nthe driver\n", stdout);
            Assert.True(File.Exists(finished));

            ContainerPlan other = EngineFixture.Plan(Plan("two", AllowedPrivileges.Devices).Value.Container);
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Runtime.PrepareAsync(other, EngineFixture.Ct));
            Assert.Contains($"describes the device {Kind}=two; there are {Kind}=one", error.Message, StringComparison.Ordinal);
            await fixture.RemoveAsync(other.TaskId);
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>What an agent makes of a task with the device.</summary>
    private static Result<TaskPlan> Plan(string device, params string[] grants)
    {
        const string Script = "ls -l /dev/thing | cut -c1; head -c 1 /dev/thing >/dev/null && echo read; echo $KIND $THING; cat /lib/driver";
        AssignmentBuilder task = new AssignmentBuilder(1).With(container => container with
        {
            Image = "lab/busybox:1", Args = ["sh", "-c", Script], Privileges = new Privileges { Devices = [$"{Kind}={device}"] },
        });
        return TaskPlanner.Plan(new AgentCoreOptions { NodeId = new NodeId(1), Allowed = [.. grants] }, task.Build());
    }
}
