using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class SecretPlannerTests
{
    private static readonly AgentCoreOptions Options = new() { NodeId = new NodeId(9), Os = "linux", Architecture = "arm64" };

    [Theory]
    [InlineData("plain }} text", "plain }} text")]
    [InlineData("name={{ .Service.Name }}.{{.Task.Slot}}\n", "name=web.3\n")]
    [InlineData("""url=db://app:{{ secret "password" }}@{{env "HOST"}}{{env "NONE"}}""", "url=db://app:swordfish@db.3")]
    [InlineData("""{{ config "extra" }}""", "{{ .Task.ID }}")]
    [InlineData("""{{ if env "HOST" }}{{ secret "password" | len }}{{ end }}""", "9")]
    public void Fills_in_what_the_task_has(string template, string expected) => Assert.Equal(expected, Text(Plan(template, isTemplate: true)));

    [Fact]
    public void Leaves_other_files_as_they_are() => Assert.Equal("{{ .Task.Slot }}", Text(Plan("{{ .Task.Slot }}", isTemplate: false)));

    [Theory]
    [InlineData("a {{ .Task.Slot", "config site, line 1: a {{ is not closed")]
    [InlineData("a\n{{ swordfish }}", "config site, line 2: there is no such function; functions are")]
    [InlineData("""a {{ secret "other" }}""", "config site, line 1: not found")]
    public void Refuses_what_nobody_knows_without_showing_the_content(string template, string message)
    {
        string error = Plan(template, isTemplate: true).Error!.Message;
        Assert.StartsWith(message, error, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", error, StringComparison.Ordinal);
    }

    private static string Text(Result<ValueList<ContainerSecret>> files) => Encoding.UTF8.GetString(files.Value[0].Content.AsSpan());

    private static Result<ValueList<ContainerSecret>> Plan(string template, bool isTemplate)
    {
        SecretStore held = new();
        held.Put(new SecretId(1), new SecretContent([.. Encoding.UTF8.GetBytes(template)], null, isTemplate));
        held.Put(new SecretId(2), new SecretContent([.. "swordfish"u8], null));
        held.Put(new SecretId(3), new SecretContent([.. "{{ .Task.ID }}"u8], null, IsTemplate: true));
        TaskAssignment task = new AssignmentBuilder(5).Slot(3).Build();
        ContainerSpec container = task.Template.Container with
        {
            Env = ["HOST=db.{{.Task.Slot}}"],
            Secrets =
            [
                new SecretReference(SecretKind.Config, "site", new SecretId(1), "/etc/site.conf", 0, 0, 0x124),
                new SecretReference(SecretKind.Secret, "password-2", new SecretId(2), "password", 0, 0, 0x124),
                new SecretReference(SecretKind.Config, "extra", new SecretId(3), "", 0, 0, 0x124),
            ],
        };
        return new SecretPlanner(Options, task with { Template = task.Template with { Container = container } }, held).Plan();
    }
}
