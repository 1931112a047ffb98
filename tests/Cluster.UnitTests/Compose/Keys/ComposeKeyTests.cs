using System.Text.RegularExpressions;
using Cluster.Compose;
using Cluster.Compose.Sections;
using Xunit;

namespace Cluster.UnitTests.Compose.Keys;

/// <summary>Holds <c>keys.txt</c>, the table of the keys of Compose, against the reader and against the files that it names.</summary>
public sealed partial class ComposeKeyTests
{
    private static readonly IReadOnlyList<ComposeKey> Keys = ComposeKey.ReadAll();

    [Fact]
    public void Each_file_has_the_key_in_its_form_and_says_of_it_what_the_table_says()
    {
        Assert.Empty(Keys.Where(key => !ComposeFile.All.ContainsKey(key.File)));
        Assert.Empty(
            from key in Keys
            group key by key.File into file
            let present = ComposeFile.All[file.Key].ReadKeys()
            from key in file
            where !key.Forms.All(form => present.Contains($"{key.Path} {form}"))
            select key);
        Assert.Empty(Keys.Where(key => !IsTrue(key, ComposeFile.All[key.File].Result)));
    }

    /// <summary>The reader says what it knows where a map has a key that nobody does: <c>mistakes/nobody-knows.yml</c> has one in each.</summary>
    [Fact]
    public void Every_key_that_the_reader_knows_has_a_line()
    {
        IEnumerable<string> known = ComposeFile.All.Values.SelectMany(file => file.Result.Errors).SelectMany(error =>
            Allowed().Match(error.Message) is { Success: true } match
                ? match.Groups["keys"].Value.Split(", ").Select(key => KeyWalk.Normal(error.Key[..(error.Key.LastIndexOf('.') + 1)] + key))
                : []);
        IEnumerable<string> others = ServiceKeys.Refused.Keys.Concat(ServiceKeys.Idle.Keys).Select(key => $"services.*.{key}");
        Assert.Empty(known.Concat(others).Except(Keys.Select(key => key.Path)));
    }

    /// <summary>What has its effect is in a file that gives a stack, without a word about it.</summary>
    private static bool IsTrue(ComposeKey key, ComposeResult result)
    {
        IEnumerable<string> reasons = result.Warnings.Where(IsAbout).Select(warning => ComposeKey.Warned + warning.Message)
            .Concat(result.Errors.Where(IsAbout).Select(error => ComposeKey.Refused + error.Message));
        string[] parts = key.Reason.Split(": ", 2);
        return key.Reason.Length == 0
            ? result.Stack is not null && !reasons.Any()
            : reasons.Any(reason => reason.StartsWith(parts[0], StringComparison.Ordinal) && reason.Contains(parts[1], StringComparison.Ordinal));

        // Or about a map around it.
        bool IsAbout(ComposeProblem problem) => problem.Key.Length > 0 && KeyWalk.Normal(problem.Key) is var place
            && key.Path.StartsWith(place, StringComparison.Ordinal) && (key.Path.Length == place.Length || key.Path[place.Length] is '.' or '[');
    }

    [GeneratedRegex("unknown key .*; you can use (?<keys>.*)$")]
    private static partial Regex Allowed();
}
