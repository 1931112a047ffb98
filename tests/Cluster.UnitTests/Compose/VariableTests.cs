using Cluster.Compose.Variables;
using Cluster.Model;
using Xunit;

namespace Cluster.UnitTests.Compose;

public sealed class VariableTests
{
    private static readonly Dictionary<string, string> Variables = new(StringComparer.Ordinal) { ["A"] = "1", ["EMPTY"] = "" };

    [Theory]
    [InlineData("$A-${A}-$$A", "1-1-$A")]
    [InlineData("${A:-x}${NO:-x}${EMPTY:-x}${EMPTY-x}${NO-x}", "1xxx")]
    [InlineData("${A:+x}${NO:+x}${EMPTY:+x}${EMPTY+x}", "xx")]
    [InlineData("${NO:-${NEITHER:-$A}}!", "1!")]
    [InlineData("${A:-${NO:?never asked}}", "1")]
    [InlineData("${A:?}${A?x}", "11")]
    [InlineData("<$NO>", "<>")]
    [InlineData("${A:-{}}${NO:-{}}", "1{}")]
    [InlineData("${A:-{\"a\": {\"b\": \"${A}\"}}}${NO-{\"a\": {\"b\": \"${A}\"}}}", "1{\"a\": {\"b\": \"1\"}}")]
    public void Replaces_variables(string text, string expected) => Assert.Equal(expected, Apply(text).Value);

    [Theory]
    [InlineData("${NO?}", "the variable NO is not set")]
    [InlineData("${EMPTY:?say it}", "the variable EMPTY is not set: say it")]
    [InlineData("${A", "'${A' is not a variable")]
    [InlineData("${A:-x", "'${A:-x' has no closing brace")]
    [InlineData("${A/x/y}", "the name can be followed by }, :-, -,")]
    [InlineData("${1}", "write $$ for a dollar sign")]
    public void Says_what_is_wrong_with_a_variable(string text, string expected) =>
        Assert.Contains(expected, Apply(text).Error!.Message, StringComparison.Ordinal);

    [Fact]
    public void Reads_files_of_variables()
    {
        const string Text =
            "# comment\nPLAIN = a b # comment\nCOLOUR=#fff\nexport TWICE=${PLAIN}$A\nRAW='$A # \"'\nESCAPED=\"a\\n\\\"\\$A $A\"\n"
                + "NONE=$NOBODY\nwrong line\nA\nKEY=\"one \n two\" # so\nOPEN='x\nLAST=1\n";
        List<string> problems = [], warnings = [];
        Dictionary<string, string> read = DotEnvFile.Read(
            Text,
            Variables.GetValueOrDefault,
            (line, message) => problems.Add($"{line}: {message}"),
            (line, message) => warnings.Add($"{line}: {message}"));
        Assert.Equal(
            ["PLAIN=a b", "COLOUR=#fff", "TWICE=a b1", "RAW=$A # \"", "ESCAPED=a\n\"$A 1", "NONE=", "A=1", "KEY=one \n two", "LAST=1"],
            read.Select(variable => $"{variable.Key}={variable.Value}"));
        Assert.Equal(["8: this is not NAME=value", "12: the quote ' is not closed"], problems);
        Assert.Equal(["7: the variable NOBODY is not set: using an empty string"], warnings);
    }

    /// <summary>As Compose has them.</summary>
    [Theory]
    [InlineData("A='Let\\'s go!' # so", "Let's go!")]
    [InlineData("A='C:\\new\\\\'", "C:\\new\\\\")]
    [InlineData("A=\"it\\'s \\\"so\\\" \\\\\"", "it\\'s \"so\" \\")]
    [InlineData("A='one\r\ntwo'", "one\ntwo")]
    [InlineData("A=a\u0085b\u2028c", "a\u0085b\u2028c")]
    public void Reads_a_value_as_it_is_meant(string line, string expected)
    {
        List<string> problems = [];
        void Note(int number, string message) => problems.Add(message);
        Assert.Equal(expected, DotEnvFile.Read(line, static _ => null, Note, Note)["A"]);
        Assert.Empty(problems);
    }

    [Fact]
    public void Says_what_is_left_out_behind_a_quote()
    {
        List<string> warnings = [];
        DotEnvFile.Read("\nA='one'two", static _ => null, static (_, _) => { }, (line, message) => warnings.Add($"{line}: {message}"));
        Assert.Equal(["2: the value ends at its closing quote ': what follows is ignored"], warnings);
    }

    private static Result<string> Apply(string text) => new Interpolation(Variables.GetValueOrDefault).Apply(text, []);
}
