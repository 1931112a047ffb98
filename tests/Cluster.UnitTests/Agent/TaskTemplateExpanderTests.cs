using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class TaskTemplateExpanderTests
{
    private static readonly AgentCoreOptions Options = new() { NodeId = new NodeId(9), Os = "linux", Architecture = "arm64" };
    private static readonly TaskAssignment Assignment = new AssignmentBuilder(5).Slot(3).ServiceLabel("tier", "front").Build();

    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("", "")]
    [InlineData("{{.Service.Name}}", "web")]
    [InlineData("{{ .Service.Name }}-{{.Task.Slot}}", "web-3")]
    [InlineData("a{{.Service.Labels.tier}}b", "afrontb")]
    [InlineData("a{{.Service.Labels.none}}b", "ab")]
    [InlineData("{{.Node.Hostname}}/{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}", "w1/linux/arm64")]
    [InlineData("{{.Node.ID}}", "0000000000000000000000009")]
    [InlineData("{{.Task.ID}}", "0000000000000000000000005")]
    [InlineData("{{.Task.Name}}", "web.3.0000000000000000000000005")]
    [InlineData("}}{", "}}{")]
    [InlineData("""{{if eq .Node.Hostname "w1"}}a{{else}}b{{end}}""", "a")]
    [InlineData("""{{ if eq .Service.Labels.tier "back" }}a{{ else if eq .Task.Slot "3" }}b{{ end }}""", "b")]
    [InlineData("""{{ with index .Service.Labels "tier" }}tier={{ . | upper }}{{ end }}""", "tier=FRONT")]
    [InlineData("""{{ range $key, $value := .Service.Labels }}{{ $key }}:{{ $value }},{{ end }}""", "tier:front,")]
    [InlineData("""{{ printf "%s-%02d" .Service.Name .Task.Slot }}""", "web-03")]
    [InlineData("a {{- /* nothing */ -}} b", "ab")]
    public void Expands_what_swarm_expands(string text, string expected) =>
        Assert.Equal(expected, new TaskTemplateExpander(Options, Assignment).Expand(text, "x").Value);

    [Theory]
    [InlineData("{{.Task.Slots}}", "'.Task.Slots': there is no such field; fields are ID, Name, Slot")]
    [InlineData("{{}}", "a value is missing")]
    [InlineData("{{.Service.Labels.}}", "this names no field")]
    [InlineData("a {{.Task.ID", "not closed")]
    [InlineData("{{secret \"a\"}}", "'secret': there is no such function; functions are and, eq")]
    public void Refuses_what_it_does_not_know(string text, string message)
    {
        string error = new TaskTemplateExpander(Options, Assignment).Expand(text, "env[0]").Error!.Message;
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.StartsWith("env[0]", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Bounds_what_comes_out()
    {
        TaskTemplateExpander placeholders = new(Options, new AssignmentBuilder(5).ServiceLabel("long", new string('x', 30_000)).Build());
        ClusterError one = placeholders.Expand("{{.Service.Labels.long}}{{.Service.Labels.long}}", "env[0]").Error!;
        Assert.Equal("env[0]: more than 32768 characters after rendering", one.Message);
        for (int i = 0; i < 8; i++) Assert.True(placeholders.Expand("{{.Service.Labels.long}}", "env[0]").IsOk);
        ClusterError all = placeholders.Expand("{{.Service.Labels.long}}", "env[8]").Error!;
        Assert.Equal("env[8] and the preceding fields: more than 262144 characters once the placeholders are filled in", all.Message);
    }

    [Fact]
    public void Puts_the_node_where_a_global_task_has_no_slot() =>
        Assert.Equal(
            "0000000000000000000000009", new TaskTemplateExpander(Options, Assignment with { Slot = 0 }).Expand("{{.Task.Slot}}", "x").Value);

    [Fact]
    public void Expands_hostname_environment_and_mounts()
    {
        TaskAssignment assignment = new AssignmentBuilder(5).Slot(3).With(c => c with
        {
            Hostname = "{{.Service.Name}}-{{.Task.Slot}}",
            Env = ["A=1", "SLOT={{.Task.Slot}}"],
            Mounts = [new Mount { Type = MountType.Volume, Source = "data-{{.Task.Slot}}", Target = "/data/{{.Task.Slot}}" }],
            Command = ["{{.Task.Slot}}"],
        }).Build();
        ContainerSpec spec = TaskPlanner.Plan(Options, assignment).Value.Container;
        Assert.Equal("web-3", spec.Hostname);
        Assert.Equal(["A=1", "SLOT=3"], spec.Env);
        Assert.Equal(("data-3", "/data/3"), (spec.Mounts[0].Source, spec.Mounts[0].Target));
        Assert.Equal(["{{.Task.Slot}}"], spec.Command);
    }

    [Fact]
    public void Expands_what_a_volume_is_and_what_is_written_on_it()
    {
        VolumeStorage share = new() { FileSystem = "nfs", Device = ":/export/{{.Task.Slot}}", Options = "addr={{.Service.Labels.tier}}.example.org" };
        Mount mount = new()
        {
            Type = MountType.Volume, Source = "data", Target = "/data", Storage = share, VolumeLabels = Labels.Empty.With("slot", "{{.Task.Slot}}"),
        };
        Mount made = TaskPlanner.Plan(Options, new AssignmentBuilder(5).Slot(3).ServiceLabel("tier", "front").With(c => c with { Mounts = [mount] })
            .Build()).Value.Container.Mounts[0];
        Assert.Equal(share with { Device = ":/export/3", Options = "addr=front.example.org" }, made.Storage);
        Assert.Equal("3", made.VolumeLabels.Get("slot"));
    }

    [Fact]
    public void Tells_a_container_which_generic_resources_it_has()
    {
        TaskAssignment assignment = Assignment with { Generic = [new GenericResource("gpu", 0, ["a", "b"]), new GenericResource("ssd", 3)] };
        Assert.Equal(["DOCKER_RESOURCE_GPU=a,b", "DOCKER_RESOURCE_SSD=3"], TaskPlanner.Plan(Options, assignment).Value.Container.Env);
    }

    [Fact]
    public void Stops_with_the_service_grace_or_ten_seconds()
    {
        Assert.Equal(TimeSpan.FromSeconds(10), TaskPlanner.Stop(Assignment).Grace);
        TaskAssignment quick = new AssignmentBuilder(5)
            .With(c => c with { StopSignal = "SIGINT", StopGracePeriod = TimeSpan.FromSeconds(2) }).Build();
        Assert.Equal(("SIGINT", TimeSpan.FromSeconds(2)), (TaskPlanner.Stop(quick).Signal, TaskPlanner.Stop(quick).Grace));
    }
}
