using System.Text;
using Cluster.Model.Logs;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

public sealed class LogFilterTests
{
    [Theory]
    [InlineData("error", "an error here", true)]
    [InlineData("error", "an ERROR here", false)]
    [InlineData(@"status=5\d\d$", "status=503\r", true)]
    [InlineData("^a|b$", "cab", true)]
    [InlineData("^$", "", true)]
    [InlineData("gr.ße", "größe", true)]
    public void Matches_regular_expressions(string pattern, string line, bool matches) =>
        Assert.Equal(matches, FilterOf(new LogPattern(pattern)).Matches(Encoding.UTF8.GetBytes(line)));

    [Fact]
    public void Needs_all_patterns_and_none_that_is_excluded()
    {
        LogFilter filter = FilterOf(
            new LogPattern("ÄR.") { IsFixed = true, IgnoresCase = true },
            new LogPattern("paid") { IsExcluded = true }
        );
        Assert.True(filter.Matches("bär."u8));
        Assert.False(filter.Matches("bärs"u8));
        Assert.False(filter.Matches("bär. paid"u8));
    }

    [Fact]
    public void Is_not_slowed_by_a_pattern_that_would_backtrack() =>
        Assert.False(FilterOf(new LogPattern("(a+)+b")).Matches(Encoding.UTF8.GetBytes(new string('a', 100_000))));

    [Theory]
    [InlineData("(open", "Not enough )'s")]
    [InlineData("a(?=b)", "linear time")]
    [InlineData("(a{1000}){1000}", "linear time")]
    [InlineData("[[:digit:]]+", "[:digit:] is not supported")]
    public void Explains_a_bad_pattern(string pattern, string reason) =>
        Assert.Contains(reason, LogFilter.Create([new LogPattern(pattern)]).Error!.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(@"status=5\d\d", "status=5")]
    [InlineData("timeouts?|refused", "timeout,refused")]
    [InlineData(@"(GET|POST) /api/v1\.0", " /api/v1.0")]
    [InlineData("ab{100}c", "a")]
    [InlineData(@"error|\d", null)]
    [InlineData("(?i)error", null)]
    [InlineData(@"\x41BC", null)]
    public void Finds_the_texts_that_a_match_needs(string pattern, string? texts) =>
        Assert.Equal(
            texts,
            RequiredLiterals.Of(new LogPattern(pattern)) is { } found ? string.Join(',', found.AnyOf) : null
        );

    /// <summary>A wrong text would make a search miss lines without any sign.</summary>
    [Fact]
    public void Every_line_that_matches_a_random_pattern_contains_a_required_text()
    {
        string[] elements =
        [
            "a",
            "b",
            "ab",
            "1",
            ",",
            "|",
            "?",
            "*",
            "+",
            "(",
            "(?:",
            ")",
            "[",
            "[^",
            "]",
            "{",
            "}",
            "{0}",
            "{1,2}",
            @"\",
            @"\d",
            ".",
            "-",
        ];
        Random random = new(1);
        int checkedLines = 0;
        for (int round = 0; round < 3000; round++)
        {
            string pattern = string.Concat(random.GetItems(elements, random.Next(2, 8)));
            if (
                LogFilter.Create([new LogPattern(pattern)])
                is not { IsOk: true, Value: { Required: { } required } filter }
            )
            {
                continue;
            }

            for (int attempt = 0; attempt < 100; attempt++)
            {
                string line = new(random.GetItems("aaabbb1,]{}-|".AsSpan(), random.Next(1, 8)));
                if (filter.Matches(Encoding.UTF8.GetBytes(line)))
                {
                    checkedLines++;
                    Assert.True(
                        required.AnyOf.Any(text => line.Contains(text, StringComparison.Ordinal)),
                        $"'{line}' matches {pattern}"
                    );
                }
            }
        }

        Assert.True(checkedLines > 1000);
    }

    private static LogFilter FilterOf(params LogPattern[] patterns) => LogFilter.Create(patterns).Value;
}
