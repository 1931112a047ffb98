using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Manual;

/// <summary>Keeps the guide short. A lab test runs its commands.</summary>
public sealed class GuideTests
{
    private const int MaxPages = 10;
    private const int MaxWords = 10_000;
    private const string Overview = "docs/guide/README.md";

    private static readonly string[] Pages = [.. Sources.Files("docs/guide", "*.md")];

    [Fact]
    public void The_guide_has_few_pages() => Assert.InRange(Pages.Length, 2, MaxPages);

    [Fact]
    public void The_guide_has_few_words()
    {
        int words = Pages.Sum(static page =>
            Sources.Read(page).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length
        );

        Assert.InRange(words, 1, MaxWords);
    }

    [Fact]
    public void The_overview_has_only_commands_that_the_lab_test_runs()
    {
        IEnumerable<string> tested = Pages.SelectMany(static page =>
            CommandsIn(page, "sh").Concat(CommandsIn(page, "console"))
        );
        string[] shown = [.. CommandsIn(Overview, "bash")];

        Assert.NotEmpty(shown);
        Assert.Empty(shown.Except(tested, StringComparer.Ordinal));
    }

    /// <summary>The lines of a page's blocks in one language, without prompts and comments.</summary>
    private static IEnumerable<string> CommandsIn(string page, string language) =>
        Sources
            .Read(page)
            .Split($"```{language}\n")
            .Skip(1)
            .SelectMany(static block => block.Split("```")[0].Split('\n'))
            .Select(static line => line.TrimStart('$', ' '))
            .Where(static line => line.Length > 0 && !line.StartsWith('#'));
}
