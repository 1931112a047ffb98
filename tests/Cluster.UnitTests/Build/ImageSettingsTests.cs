using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.Build;
using Cluster.Build.Dockerfiles;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Build;

public sealed class ImageSettingsTests
{
    private readonly JsonObject _json = new() { ["Cmd"] = new JsonArray("below"), ["Env"] = new JsonArray("A=0"), ["Other"] = "kept" };

    [Fact]
    public void Instructions_change_what_an_image_says()
    {
        Apply(
            "ENV A=1 B=\"two words\"", "ENV C three words", "WORKDIR /app", "WORKDIR $A", "LABEL a=b", "EXPOSE 80 53/udp 90-91", "VOLUME /data /more",
            "USER web", "STOPSIGNAL SIGINT", "ENTRYPOINT run it", "HEALTHCHECK --interval=1m --start-period=2s --retries=4 CMD [\"check\"]",
            "ONBUILD RUN again");
        Assert.Equal("""
            {"Env":["A=1","B=two words","C=three words"],"Other":"kept","WorkingDir":"/app/1","Labels":{"a":"b"},
            "ExposedPorts":{"80/tcp":{},"53/udp":{},"90/tcp":{},"91/tcp":{}},"Volumes":{"/data":{},"/more":{}},"User":"web","StopSignal":"SIGINT",
            "Entrypoint":["/bin/sh","-c","run it"],
            "Healthcheck":{"Test":["CMD","check"],"Interval":60000000000,"StartPeriod":2000000000,"Retries":4},"OnBuild":["RUN again"]}
            """.ReplaceLineEndings(""), _json.ToJsonString());
    }

    [Fact]
    public void Variables_have_the_values_from_before_their_line()
    {
        Apply("ENV A=hello", "ENV A=bye B=$A", "ENV C=$A");
        Assert.Equal("""["A=bye","B=hello","C=bye"]""", _json["Env"]!.ToJsonString());
    }

    [Fact]
    public void A_shell_counts_from_then_on_and_a_command_of_ones_own_stays()
    {
        Apply("SHELL [\"/bin/bash\", \"-c\"]", "CMD a", "ENTRYPOINT [\"b\"]");
        Assert.Equal("""["/bin/bash","-c","a"]["b"]""", _json["Cmd"]!.ToJsonString() + _json["Entrypoint"]!.ToJsonString());
    }

    [Fact]
    public void What_was_said_for_a_container_counts_more_than_its_image()
    {
        new ImageSettings(_json).Take(new ContainerSpec { Image = "x", Env = ["A=2"], Args = ["run"], User = "web" });
        Assert.Equal("""{"Cmd":["run"],"Env":["A=2"],"Other":"kept","User":"web"}""", _json.ToJsonString());
    }

    [Theory]
    [InlineData("EXPOSE http", "Invalid containerPort: http")]
    [InlineData("STOPSIGNAL never", "Invalid signal: never")]
    [InlineData("SHELL bash", "SHELL requires the arguments to be in JSON form")]
    [InlineData("ENV a", "ENV must have two arguments")]
    [InlineData("ENV a=b c", "can't find = in \"c\"")]
    [InlineData("HEALTHCHECK maybe", "HEALTHCHECK needs NONE, or CMD")]
    [InlineData("RUN x", "RUN is not an image setting")]
    public void Says_what_is_wrong(string line, string reason) =>
        Assert.Contains(reason, Assert.Throws<RuntimeException>(() => Apply(line)).Message, StringComparison.Ordinal);

    private void Apply(params string[] lines)
    {
        ImageSettings settings = new(_json);
        Words words = new('\\', settings.VariableOf, new DockerfileBudget());
        foreach (string line in lines) settings.Apply(Instruction.Parse(new LogicalLine(1, line)), words);
    }
}
