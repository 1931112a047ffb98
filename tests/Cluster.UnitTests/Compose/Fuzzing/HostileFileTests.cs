using Cluster.Compose;
using Xunit;

namespace Cluster.UnitTests.Compose.Fuzzing;

/// <summary>Files that are made to take all memory, or to never end: each is refused, or read, with the work that its length is worth.</summary>
public sealed class HostileFileTests
{
    private const int Million = 1_000_000;

    private static readonly Dictionary<string, (Func<FuzzInput> Input, string Expected)> Refused = new(StringComparer.Ordinal)
    {
        ["lists of lists"] = (() => Ladder(20, "[x, x, x, x]", below => $"[{below}, {below}, {below}, {below}]"), "more than 500000 values"),
        ["maps of maps"] = (() => Ladder(20, "{x: 1}", below => $"{{a: {below}, b: {below}, c: {below}}}"), "more than 500000 values"),
        ["merged maps"] = (() => Ladder(20, "{x: 1}", below => $"{{<<: [{below}, {below}, {below}], a: {below}}}"), "more than 500000 values"),
        ["aliases that go deep"] = (() => Ladder(120, Nested(60, "x"), below => Nested(60, below)), "nested more than 64 deep"),
        ["open lists"] = (() => FuzzInput.Of(new string('[', 100_000)), "nested more than 64 deep"),
        ["open maps"] = (() => FuzzInput.Of(Repeat(100_000, _ => "{a: ")), "nested more than 64 deep"),
        ["items of items"] = (() => FuzzInput.Of(Repeat(100_000, _ => "- ")), "nested more than 64 deep"),
        ["defaults of defaults"] = (() => Labels(Repeat(100_000, _ => "${A:-")), "variables are nested more than 16 deep"),
        ["100 MB"] = (() => FuzzInput.Of(new string('x', 100 << 20)), "the file has 104857600 characters (at most 4194304)"),
        ["a million keys"] = (() => Service(Repeat(Million, i => $"{i}: ,")), "characters (at most 4194304)"),
        ["half a million keys"] = (() => Service(Repeat(Million / 2, i => $"{i}:,")), "more than 500000 values"),
        ["a third of a million keys"] = (() => Service(Repeat(Million / 3, i => $"{i}: ,")), "unknown key '0'"),
        ["a long value, often"] = (
            () => Service($"command: [{Repeat(100_000, _ => "$A,")}]").With(FuzzInput.Variables, "A=" + new string('x', Million)),
            "the values of variables exceed 16777216 characters"),
        ["variables of variables"] = (
            () => Service("").With(FuzzInput.Variables, $"A={new string('x', Million)}\n{Repeat(100_000, i => $"B{i}=$A\n")}"),
            "the values exceed 16777216 characters in total"),
        ["a large file, often"] = (
            () => Service($"env_file: [{Repeat(100_000, _ => "sub/other.yml,")}]").With(FuzzInput.Other, "A=" + new string('x', Million)),
            "exceed 33554432 bytes"),
        ["ports"] =
            (() => Service($"ports: [{Repeat(100_000, _ => "1-65535,")}]"), "a service can publish at most 4096"),
        ["no end of a quote"] = (
            () => Service("").With(FuzzInput.Variables, "A='\n" + Repeat(Million, _ => "x=\"\\\"\n")), "the quote ' is not closed"),
    };

    public static TheoryData<string> Names => [.. Refused.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Are_refused(string name)
    {
        FuzzInput input = Refused[name].Input();
        Assert.Null(Expectations.BreachOf(input));
        Assert.Contains(input.Read(DocumentForm.None).Errors, error => error.Message.Contains(Refused[name].Expected, StringComparison.Ordinal));
    }

    [Fact]
    public void Reads_a_million_variables()
    {
        ComposeResult result = Labels(Repeat(Million, _ => "$A")).With(FuzzInput.Variables, "A=").Read(DocumentForm.Replaced);
        Assert.Equal("", result.Stack?.Services[0].Container.Labels.Get("a"));
    }

    [Fact]
    public void Says_no_more_than_anybody_reads_also_when_the_file_is_no_YAML() => Assert.Equal(
        100, FuzzInput.Of("").With(FuzzInput.Variables, Repeat(99, i => $"- {i}\n")).Read(DocumentForm.None).Errors.Count);

    private static FuzzInput Service(string keys) => FuzzInput.Of($"services: {{web: {{image: a, {keys}}}}}");

    private static FuzzInput Labels(string value) => Service($"labels: {{a: \"{value}\"}}");

    private static string Repeat(int count, Func<int, string> text) => string.Concat(Enumerable.Range(0, count).Select(text));

    private static string Nested(int depth, string inner) => new string('[', depth) + inner + new string(']', depth);

    /// <summary>Each step is made of the one below.</summary>
    private static FuzzInput Ladder(int steps, string first, Func<string, string> next) =>
        FuzzInput.Of($"x-0: &a0 {first}\n" + Repeat(steps, i => $"x-{i + 1}: &a{i + 1} {next($"*a{i}")}\n"));
}
