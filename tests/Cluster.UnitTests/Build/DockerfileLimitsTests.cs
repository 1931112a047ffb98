using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.Build;
using Cluster.Build.Dockerfiles;
using Xunit;

namespace Cluster.UnitTests.Build;

/// <summary>Each file is below the limit of 1 MiB, and would take the daemon's stack, memory or CPU.</summary>
public sealed class DockerfileLimitsTests
{
    private const string TooMuch = "the file expands to more than 8 MiB";

    /// <summary>Gives A half a million characters, in the lines 2 to 18.</summary>
    private static readonly string LargeValue = "ENV A=xxxxxxxx\n" + Repeat("ENV A=$A$A\n", 16);

    private static readonly Dictionary<string, string> Files = new(StringComparer.Ordinal)
    {
        ["nesting"] = $"ENV A={Nested(60_000)}",
        ["nesting in a document"] = $"COPY <<END /file\n{Nested(17)}\nEND",
        ["nesting in a replacement"] = $"ENV A={Repeat("${B/x/", 60_000)}",
        ["doubling"] = "ENV A=xxxxxxxxxx\n" + Repeat("ENV A=$A$A\n", 60),
        ["one long value"] = LargeValue + "ENV B=" + Repeat("$A", 100_000),
        ["many large values"] = LargeValue + Repeat("LABEL b=$A\n", 1000),
        ["unused large values"] = LargeValue + "ENV B=" + Repeat("${A:+}", 100_000),
        ["replacements"] = LargeValue + "ENV B=${A//x/$A}",
        ["slow pattern"] = LargeValue + "ENV B=${A#*x*x*x*x*x*x*x*x*y}",
        ["long pattern"] = LargeValue + "ENV B=${A#$A}",
        ["many patterns"] = "ENV B=" + Repeat("${A#x}", 257),
        ["growing directory"] = LargeValue + "WORKDIR $A\n" + Repeat("WORKDIR x\n", 1000),
        ["ports"] = Repeat("EXPOSE 1-65535\n", 30),
        ["instructions"] = Repeat("ENV A=1\n", 5000),
        ["stages"] = Repeat("FROM scratch\n", 500),
        ["flags"] = $"COPY {Repeat("--link ", 100_000)}a /",
        ["sources"] = $"COPY {Repeat("a ", 1001)}/",
        ["documents"] = $"COPY {Repeat("<<A ", 101)}/\n{Repeat("A\n", 101)}",
        ["shifts"] = $"RUN {Repeat("<< a ", 100_000)}{Repeat("\n", 400_000)}",
    };

    [Theory]
    [InlineData("nesting", "line 2: variables are nested more than 16 deep")]
    [InlineData("nesting in a document", "line 2: variables are nested more than 16 deep")]
    [InlineData("nesting in a replacement", "line 2: variables are nested more than 16 deep")]
    [InlineData("doubling", "line 19: a value is longer than 1 MiB")]
    [InlineData("one long value", TooMuch)]
    [InlineData("many large values", TooMuch)]
    [InlineData("unused large values", TooMuch)]
    [InlineData("replacements", TooMuch)]
    [InlineData("slow pattern", "line 19: a pattern takes more than 1 s to match")]
    [InlineData("long pattern", "a pattern is longer than 256 characters")]
    [InlineData("many patterns", "more than 256 substitutions with a pattern")]
    [InlineData("growing directory", TooMuch)]
    [InlineData("ports", TooMuch)]
    [InlineData("instructions", "line 2001: there are more than 2000 instructions")]
    [InlineData("stages", "line 501: there are more than 500 stages")]
    [InlineData("flags", "COPY has more than 100 flags")]
    [InlineData("sources", "COPY has more than 1000 sources")]
    [InlineData("documents", "more than 100 here-documents")]
    [InlineData("shifts", TooMuch)]
    public void Refuses_a_file_beyond_a_limit(string file, string reason)
    {
        RuntimeException error = Assert.Throws<RuntimeException>(() => Evaluate(Files[file]));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.False(error.IsTemporary);
    }

    [Fact]
    public void Accepts_a_file_at_the_limits()
    {
        string variables = string.Concat(Enumerable.Range(0, 1997).Select(static i => $"ENV V{i}=$V0{i}x\n"));

        JsonObject settings = Evaluate($"ENV A={Nested(16)}\nEXPOSE 1-65535\n{variables}");

        Assert.Equal("A=x", (string?)settings["Env"]![0]);
        Assert.Equal(1998, settings["Env"]!.AsArray().Count);
        Assert.Equal(65535, settings["ExposedPorts"]!.AsObject().Count);
    }

    [Fact]
    public void Orders_the_longest_chain_of_stages()
    {
        string chain = string.Concat(Enumerable.Range(1, 499).Select(static i => $"FROM s{i - 1} AS s{i}\n"));
        Words words = new('\\', static _ => null, new DockerfileBudget());

        IReadOnlyList<int> needed = Dockerfile.Parse($"FROM x AS s0\n{chain}").Needed(499, words, static _ => false);

        Assert.Equal(Enumerable.Range(0, 500), needed);
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Nested(int depth) => Repeat("${B:-", depth) + "x" + Repeat("}", depth);

    /// <summary>Does with the steps what a build does before it touches any file.</summary>
    private static JsonObject Evaluate(string steps)
    {
        JsonObject json = [];
        ImageSettings settings = new(json);
        Words words = new('\\', settings.VariableOf, new DockerfileBudget());
        foreach (Instruction step in Dockerfile.Parse($"FROM scratch\n{steps}").Stages[0].Steps)
        {
            words.Budget.SpendInstruction(step.Line, step.Text.Length);
            if (step.Keyword == "COPY")
            {
                CopyStep.Read(step, settings, words);
            }
            else
            {
                settings.Apply(step, words);
            }
        }

        return json;
    }
}
