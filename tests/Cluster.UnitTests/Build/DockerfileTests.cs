using Cluster.Agent.Runtime;
using Cluster.Build;
using Cluster.Build.Dockerfiles;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Build;

public sealed class DockerfileTests
{
    [Fact]
    public void Reads_stages_with_lines_that_belong_together()
    {
        Dockerfile file = Dockerfile.Parse("""
            # syntax=docker/dockerfile:1
            ARG VERSION=1
            from golang:$VERSION AS Build
            RUN go build \
              # a comment between them

              && echo done
            FROM scratch
            COPY --from=build --chown=1:2 /out /app
            CMD ["/app", "-v"]
            """);
        Assert.Equal("ARG VERSION=1", Assert.Single(file.Arguments).ToString());
        Assert.Equal(
            [("golang:$VERSION", "Build", 1), ("scratch", "", 2)], file.Stages.Select(static stage => (stage.Image, stage.Name, stage.Steps.Count)));
        Assert.Equal((4, "go build   && echo done"), (file.Stages[0].Steps[0].Line, file.Stages[0].Steps[0].Text));
        Assert.Equal(["1:2", "build"], file.Stages[1].Steps[0].Flags.Values.Order(StringComparer.Ordinal));
        Assert.Equal(["/app", "-v"], file.Stages[1].Steps[1].List);
        Assert.Equal((0, -1, 0), (file.FindStage("build", 1), file.FindStage("build", 0), file.FindTarget("build")));
    }

    [Fact]
    public void Another_character_may_continue_lines()
    {
        Dockerfile file = Dockerfile.Parse("# escape=`\nFROM x\nRUN a `\n b\\\nRUN c");
        Assert.Equal(["a  b\\", "c"], file.Stages[0].Steps.Select(static step => step.Text));
    }

    [Theory]
    [InlineData("FROM x\nFOO bar", "Dockerfile, line 2: unknown instruction: FOO")]
    [InlineData("RUN x", "no build stage in current context")]
    [InlineData("FROM x y", "FROM requires either one or three arguments")]
    [InlineData("FROM x AS 1a", "name can't start with a number")]
    [InlineData("FROM x\nRUN --device=gpu y", "RUN does not support the flag --device")]
    [InlineData("FROM x\nCOPY --link=maybe a b", "--link must be true or false")]
    [InlineData("FROM x\nRUN <<EOF\necho a\n EOF", "line 2: unterminated heredoc")]
    [InlineData("FROM x\nCMD", "CMD requires at least one argument")]
    [InlineData("FROM x\nONBUILD FROM y", "FROM isn't allowed as an ONBUILD trigger")]
    [InlineData("# nothing", "has no FROM")]
    public void Says_what_is_wrong(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<RuntimeException>(() => Dockerfile.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("RUN echo $((1<<b)) <<< text")]
    [InlineData("RUN [ -e /x ]")]
    [InlineData("RUN echo $(( 1 << bits )) 'a <<EOF b'")]
    public void Lines_for_the_shell_are_left_to_it(string line) =>
        Assert.Null(Dockerfile.Parse("FROM x\n" + line).Stages[0].Steps[0].List);

    [Theory]
    [InlineData("a$B-${B}c", "a1-1c")]
    [InlineData("${B:-x}${C:-x$B}${B:+y}${C:+y}", "1x1y")]
    [InlineData("'$B' \"$B\" \\$B \"\\\"\" '\\'", "$B 1 $B \" \\")]
    [InlineData("$C$", "$")]
    [InlineData("${E-x}|${E:-x}|${C-x}|${E+y}|${E:+y}|${C+y}|${E?}", "|x|x|y|||")]
    [InlineData("${V#*.} ${V##*.} ${V%.*} ${V%%.*} ${V#v} ${V%x}", "2.3 3 v1.2 v1 1.2.3 v1.2.3")]
    [InlineData("${V/./-} ${V//./$B} ${V/v} ${V/1*/x}", "v1-2.3 v11213 1.2.3 vx")]
    public void Gives_variables_their_values(string text, string expected) => Assert.Equal(expected, NewWords().Expand(text));

    [Theory]
    [InlineData("'a")]
    [InlineData("${B")]
    [InlineData("${C:?wanted}")]
    [InlineData("${C?}")]
    [InlineData("${B^x}")]
    [InlineData("${B/x")]
    public void Refuses_what_has_no_end_or_is_not_known(string text) => Assert.Throws<RuntimeException>(() => NewWords().Expand(text));

    [Theory]
    [InlineData("RUN <<EOF\n# kept\n\necho \\\nEOF", "# kept\n\necho \\\n")]
    [InlineData("RUN <<-'END'\n\techo $A\n\tEND", "echo $A\n")]
    [InlineData("RUN cat <<A >a && cat << B >b\n1\nA\n2\nB", "cat <<A >a && cat << B >b\n1\nA\n2\nB")]
    public void Gives_here_documents_to_the_shell(string run, string expected)
    {
        List<Instruction> steps = Dockerfile.Parse($"FROM x\n{run}\nCMD y").Stages[0].Steps;
        Assert.Equal((expected, null, "CMD y"), (steps[0].ShellText, steps[0].Script, steps[1].ToString()));
        Instruction trigger = Dockerfile.Parse($"FROM x\nONBUILD {run}").Stages[0].Steps[0];
        Assert.Equal(expected, Dockerfile.TriggerOf(trigger.TextWithDocuments, 1, new DockerfileBudget()).ShellText);
    }

    [Theory]
    [InlineData("", "0 4 2 3")]
    [InlineData("test", "0 1")]
    [InlineData("base", "0")]
    public void Builds_only_the_stages_that_the_target_needs(string target, string expected)
    {
        Dockerfile file = Dockerfile.Parse("""
            FROM x AS base
            FROM base AS test
            FROM base AS a1
            RUN --mount=target=/t,from=tools make
            FROM a$B AS last
            COPY --from=nginx /a /b
            FROM y AS tools
            """);
        int wanted = file.FindTarget(target.Length > 0 ? target : "last");
        Assert.Equal(expected, string.Join(' ', file.Needed(wanted, NewWords(), static _ => false)));
    }

    [Fact]
    public void Refuses_stages_that_need_each_other()
    {
        Dockerfile file = Dockerfile.Parse("FROM x AS a\nCOPY --from=b / /\nFROM a AS b");
        RuntimeException error = Assert.Throws<RuntimeException>(() => file.Needed(1, NewWords(), static _ => false));
        Assert.Contains("circular dependency", error.Message, StringComparison.Ordinal);
        Assert.Equal([1], file.Needed(1, NewWords(), static name => name == "a"));
    }

    [Fact]
    public void Refuses_other_frontends()
    {
        Dockerfile.CheckSyntax("# syntax=docker.io/docker/dockerfile:1.7-labs\nFROM x");
        Assert.Throws<RuntimeException>(static () => Dockerfile.CheckSyntax("#syntax = example/packs\nFROM x"));
    }

    [Fact]
    public void Gives_the_platform_to_stages_that_ask_for_it()
    {
        BuildArguments outer = new(Labels.Empty, outer: null), stage = new(Labels.Empty, outer);
        outer.Predefine(new("amd64"), new("arm", "v6"), "");
        outer.Declare(Instruction.Parse(new LogicalLine(1, "ARG TARGETARCH")), NewWords());
        stage.Declare(Instruction.Parse(new LogicalLine(1, "ARG TARGETARCH TARGETVARIANT TARGETPLATFORM BUILDPLATFORM")), NewWords());
        Assert.Equal(["BUILDPLATFORM=linux/amd64", "TARGETARCH=arm", "TARGETPLATFORM=linux/arm/v6", "TARGETVARIANT=v6"], stage.Copy(new()).Env);
    }

    private static Words NewWords() =>
        new('\\', static name => name switch { "B" => "1", "E" => "", "V" => "v1.2.3", _ => null }, new DockerfileBudget());
}
