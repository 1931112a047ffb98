using Cluster.Model.Validation;
using Xunit;

namespace Cluster.UnitTests.Model;

public sealed class TextRulesTests
{
    [Theory]
    [InlineData("abcd", 4, "abcd")]
    [InlineData("abcde", 4, "abc…")]
    [InlineData("ab", 1, "…")]
    [InlineData("ab\U0001F600c", 4, "ab…")]
    public void Truncates_between_characters_and_counts_the_ellipsis(string text, int length, string expected) =>
        Assert.Equal(expected, TextRules.Truncate(text, length));
}
