using System.Text.Json.Nodes;
using Cluster.Model;
using Cluster.Model.Templates;
using Xunit;

namespace Cluster.UnitTests.Model.Templates;

public sealed class GoTemplateTests
{
    private static readonly JsonObject Data = new()
    {
        ["Name"] = "web",
        ["Count"] = 3,
        ["Ready"] = false,
        ["None"] = null,
        ["Tags"] = new JsonArray("a", "b"),
        ["Map"] = new JsonObject { ["z"] = 1, ["k"] = "v" },
    };

    /// <summary>What Go's text/template makes of them.</summary>
    [Theory]
    [InlineData("a\n  {{- .Name -}}  \n b", "awebb")]
    [InlineData("a {{- -3 }}", "a-3")]
    [InlineData("{{/* }} */}}x", "x")]
    [InlineData("{{if .Ready}}1{{else if .Count}}2{{else}}3{{end}}", "2")]
    [InlineData("{{if and .Name (not .Ready) (or .None .Count)}}yes{{end}}", "yes")]
    [InlineData("{{with .None}}1{{else}}{{.Name}}{{end}}", "web")]
    [InlineData("{{with $n := .Name}}{{$n}}{{$.Count}}{{end}}", "web3")]
    [InlineData("{{range $i, $tag := .Tags}}{{if $i}},{{end}}{{$i}}={{$tag}}{{end}}", "0=a,1=b")]
    [InlineData("{{range $k, $v := .Map}}{{$k}}{{$v}}{{else}}none{{end}}", "kvz1")]
    [InlineData("{{range .None}}x{{else}}none{{end}}", "none")]
    [InlineData("{{$x := 1}}{{if true}}{{$x = 2}}{{$y := 3}}{{end}}{{$x}}", "2")]
    [InlineData("{{eq .Name \"db\" \"web\"}} {{ne .Count 3}} {{lt .Count 10}} {{ge \"b\" \"a\"}}", "true false true true")]
    [InlineData("{{printf \"%-4s|%4d|%04d|%.1f|%q|%%\" .Name .Count -7 2.56 `a\"b`}}", "web |   3|-007|2.6|\"a\\\"b\"|%")]
    [InlineData("{{.Name | printf \"%s-%s\" \"a\" | upper | len}}", "5")]
    [InlineData("{{index .Map \"k\"}}{{index .Tags 1}}{{(index .Tags 0)}}", "vba")]
    [InlineData("{{println .Name 1}}{{print \"a\\tb\"}}", "web 1\na\tb")]
    public void Fills_in_as_go_does(string template, string text) => Assert.Equal(text, GoTemplate.Parse(template).Value.Render(Data).Value);

    [Theory]
    [InlineData("a {{.Name", "a {{ is not closed")]
    [InlineData("{{if .Name}}a", "has no {{end}}")]
    [InlineData("a{{end}}", "'end': there is no if, with or range")]
    [InlineData("{{template \"x\"}}", "'template': not supported; you can use fields")]
    [InlineData("{{nope .Name}}", "'nope': there is no such function; functions are and, ")]
    [InlineData("{{.Name \"a\"}}", "this is not a function")]
    [InlineData("{{(.Name}}", "')' is missing")]
    [InlineData("{{.Nope}}", "'.Nope': there is no such field; fields are Name, Count")]
    [InlineData("{{$x}}", "'$x': there is no such variable")]
    [InlineData("{{eq .Name 3}}", "strings can be compared only with strings")]
    [InlineData("{{range .Name}}{{end}}", "range needs a list or a map")]
    [InlineData("{{printf \"%z\" 1}}", "'%z': printf does not support this verb")]
    [InlineData("{{printf \"%s\"}}", "fewer values")]
    [InlineData("{{upper}}", "'upper': a function has too few or too many arguments")]
    public void Says_what_it_does_not_understand(string template, string message) =>
        Assert.Contains(message, RefusalOf(template), StringComparison.Ordinal);

    /// <summary>They come from anybody, and are filled in by programs that others need.</summary>
    [Fact]
    public void Bounds_depth_length_and_work()
    {
        const int Many = 100_000;
        Assert.Contains("nested conditions and loops", RefusalOf(Repeat("{{if 1}}", Many)), StringComparison.Ordinal);
        Assert.Contains("nested conditions and loops", RefusalOf("{{if 1}}" + Repeat("{{else if 1}}", Many)), StringComparison.Ordinal);
        Assert.Contains("functions in one place", RefusalOf("{{" + Repeat("(", Many) + "}}"), StringComparison.Ordinal);
        Assert.Contains("functions in one place", RefusalOf("{{1" + Repeat("|print", Many) + "}}"), StringComparison.Ordinal);
        string doubling = "{{$x := `0123456789`}}" + Repeat("{{$x = print $x $x}}", 64);
        Assert.Contains("takes too long", RefusalOf(doubling), StringComparison.Ordinal);
        string loops = Repeat("{{range $.Many}}", 5) + Repeat("{{end}}", 5);
        JsonObject data = new() { ["Many"] = new JsonArray([.. Enumerable.Range(0, 1000).Select(i => (JsonNode?)i)]) };
        Assert.Contains("takes too long", GoTemplate.Parse(loops).Value.Render(data).Error!.Message, StringComparison.Ordinal);
        Assert.Equal(
            "more than 3 characters after rendering",
            GoTemplate.Parse("{{.Name}}!").Value.Render(new TemplateData(Data) { MaxLength = 3 }).Error!.Message);
    }

    [Fact]
    public void Shows_nothing_of_a_secret()
    {
        ClusterError error = GoTemplate.Parse("a\n{{swordfish}}", isSecret: true).Error!;
        Assert.StartsWith("line 2: there is no such function", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{{.A.B}}{{index .A.C \"d\"}}{{if $.E}}{{end}}", "A.B A.C.d E")]
    [InlineData("{{with .A}}{{.B}}{{$.C}}{{end}}{{json .}}", "A C ")]
    public void Names_the_fields_that_it_needs(string template, string fields) => Assert.Equal(
        fields, string.Join(' ', GoTemplate.Parse(template, ["json"]).Value.Fields.Select(path => string.Join('.', path))));

    private static string RefusalOf(string template)
    {
        Result<GoTemplate> read = GoTemplate.Parse(template);
        return (read.Error ?? read.Value.Render(Data).Error)!.Message;
    }

    private static string Repeat(string text, int times) => string.Concat(Enumerable.Repeat(text, times));
}
