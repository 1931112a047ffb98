using System.Text;
using Cluster.Compose.Yaml;
using Xunit;

namespace Cluster.UnitTests.Compose;

public sealed class YamlReaderTests
{
    [Fact]
    public void Merges_maps_with_what_is_written_on_top()
    {
        const string Text = """
            a: &a {x: 1, y: 1}
            b: &b {y: 2, z: 2}
            one: {<<: *a, y: 3}
            two: {<<: [*a, *b], w: 4}
            """;
        YamlMap root = (YamlMap)YamlReader.Read(Text)!;
        Assert.Equal(["y=3", "x=1"], Texts(root.Entries[2].Value));
        Assert.Equal(["w=4", "x=1", "y=1", "z=2"], Texts(root.Entries[3].Value));
    }

    [Fact]
    public void Refuses_a_small_file_that_stands_for_a_large_one()
    {
        StringBuilder text = new("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 20; i++) text.Append($"a{i}: &a{i} [{string.Join(", ", Enumerable.Repeat($"*a{i - 1}", 10))}]\n");
        Assert.Contains(
            "more than 500000 values", Assert.Throws<YamlFormatException>(() => YamlReader.Read(text.ToString())).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: &a ", ": *a")]
    [InlineData("a: &a {", ": {<<: *a}")]
    public void Refuses_a_long_text_that_is_repeated_often(string first, string repetition)
    {
        StringBuilder text = new(first);
        text.Append('x', 1 << 20).Append(first.EndsWith('{') ? ": 1}\n" : "\n");
        for (int i = 0; i < 4; i++) text.Append('b').Append(i).Append(repetition).Append('\n');
        Assert.Contains(
            "more than 4194304 characters",
            Assert.Throws<YamlFormatException>(() => YamlReader.Read(text.ToString())).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: &a [*a]", "*a refers to an unknown anchor")]
    [InlineData("a: !other x", "the tag !other is not supported")]
    [InlineData("{[a]: b}", "a key must be a single value")]
    [InlineData("a: 1\n---\nb: 2", "a second document begins here")]
    [InlineData("- :", "a value is missing here")]
    [InlineData("a: \"\\uD800\"", "invalid YAML: While scanning a quoted scalar")]
    [InlineData("<<: text", "<< takes a map or a list of maps")]
    public void Refuses_what_it_cannot_stand_for(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<YamlFormatException>(() => YamlReader.Read(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData('[')]
    [InlineData('{')]
    public void Refuses_what_is_nested_too_deep(char open) => Assert.Throws<YamlFormatException>(() => YamlReader.Read(new string(open, 100_000)));

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    public void Reads_nothing_from_nothing(string text) => Assert.Null(YamlReader.Read(text));

    private static IEnumerable<string> Texts(YamlValue map) => ((YamlMap)map).Entries.Select(entry => $"{entry.Key}={((YamlText)entry.Value).Text}");
}
