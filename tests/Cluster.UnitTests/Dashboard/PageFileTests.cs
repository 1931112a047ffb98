using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Cluster.Dashboard;
using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Dashboard;

/// <summary>The page's files: their translation, their size, and that they need nothing else.</summary>
public sealed partial class PageFileTests
{
    private const string Literal = @"'(?<text>(?:[^'\\\n]|\\.)*)'";

    /// <summary>Names of keys, headers and fields of <c>inspect</c>, and the languages' own names.</summary>
    private static readonly HashSet<string> Technical = new(StringComparer.Ordinal)
    {
        "Enter", "Escape", "Tab", "Backspace", "Delete", "Insert", "Home", "End", "Control", "Shift", "Alt", "Meta",
        "Bytes", "English", "Deutsch",
    };

    private static readonly Dictionary<string, string> Files = Sources.Files("src/Cluster.Dashboard/Page", "*")
        .ToDictionary(static file => Path.GetFileName(file), Sources.Read, StringComparer.Ordinal);

    private static IEnumerable<(string Name, string Code)> Scripts => Files
        .Where(static file => file.Key.EndsWith(".js", StringComparison.Ordinal) && !IsGerman(file.Key))
        .Select(static file => (file.Key, Comment().Replace(file.Value, "")));

    private static IEnumerable<(string English, string German)> Translations => Files
        .Where(static file => IsGerman(file.Key)).SelectMany(static file => Entry().Matches(file.Value))
        .Select(static entry => (entry.Groups["text"].Captures[0].Value, entry.Groups["text"].Captures[1].Value));

    private static IEnumerable<string> Texts => Scripts.SelectMany(static script => Call().Matches(script.Code))
        .SelectMany(static call => call.Groups["text"].Captures).Select(static text => text.Value);

    [Fact]
    public void Every_text_has_a_German_translation()
    {
        Assert.Contains("{n} problems need attention", Texts);
        Assert.Empty(Texts.Except(Translations.Select(static entry => entry.English), StringComparer.Ordinal));
    }

    [Fact]
    public void Every_translation_is_used() =>
        Assert.Empty(Translations.Select(static entry => entry.English).Except(Texts, StringComparer.Ordinal));

    [Fact]
    public void Translations_keep_their_placeholders() =>
        Assert.DoesNotContain(Translations,
            static entry => PlaceholdersOf(entry.English) != PlaceholdersOf(entry.German));

    /// <summary>A literal that begins like a sentence, or is a label or a tooltip, must go through <c>t</c>.</summary>
    [Fact]
    public void No_text_bypasses_the_translation() => Assert.Empty(
        from script in Scripts
        from Match literal in Prose().Matches(Call().Replace(script.Code, ""))
        where !Technical.Contains(literal.Groups["text"].Value)
        select $"{script.Name}: {literal.Value}");

    /// <summary>Views are elements, and the page calls these on them, such as <c>remove</c> when the user leaves a view.</summary>
    [Fact]
    public void No_view_replaces_a_method_of_elements() => Assert.Empty(
        from script in Scripts
        from Match view in ViewClass().Matches(script.Code)
        from Match method in ElementMethod().Matches(view.Value)
        select $"{script.Name}: {method.Value}");

    [Fact]
    public void Every_file_that_the_page_names_is_embedded() => Assert.Empty(
        from file in Files
        from Match reference in Reference().Matches(file.Value)
        where PageFile.Find(reference.Groups["name"].Value.TrimStart('.', '/')) is null
        select $"{file.Key}: {reference.Value}");

    [Theory]
    [InlineData("xterm.js")]
    [InlineData("xterm.css")]
    [InlineData("xterm-fit.js")]
    [InlineData("xterm-unicode11.js")]
    public void A_file_of_an_npm_package_starts_with_its_licence(string name)
    {
        string header = Encoding.UTF8.GetString(PageFile.Find(name)!.Content).Split("*/")[0];
        Assert.StartsWith("/*! npm package @xterm/", header, StringComparison.Ordinal);
        Assert.Contains("Permission is hereby granted", header, StringComparison.Ordinal);
    }

    /// <summary>The rest of the 300 KB is for the state of a large cluster. xterm.js loads only with a shell.</summary>
    [Fact]
    public void All_files_together_are_small() => Assert.InRange(Files.Values.Sum(PackedSizeOf), 1, 125_000);

    private static bool IsGerman(string file) => file is "de.js";

    private static string PlaceholdersOf(string text) =>
        string.Concat(Placeholder().Matches(text).Select(static name => name.Value).Order(StringComparer.Ordinal));

    private static int PackedSizeOf(string text)
    {
        using MemoryStream packed = new();
        using (GZipStream gzip = new(packed, CompressionLevel.Optimal)) gzip.Write(Encoding.UTF8.GetBytes(text));
        return packed.ToArray().Length;
    }

    [GeneratedRegex(@"^\s*(//.*|/\*\*(?s:.*?)\*/)", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\bt\(\s*" + Literal + @"|\btn\((?s:.*?),\s*" + Literal + @",\s*" + Literal)]
    private static partial Regex Call();

    [GeneratedRegex(Literal + @":\s*" + Literal)]
    private static partial Regex Entry();

    [GeneratedRegex(@"['`](?<text>[A-Z][a-z]+)[' .:…]|(?:title|placeholder|'aria-label'): '(?<text>[a-z]+ [^']*)'")]
    private static partial Regex Prose();

    [GeneratedRegex(@"class [\w ]*extends (?:View|HTMLElement) \{$.*?^\}", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex ViewClass();

    [GeneratedRegex(@"^  (?:async )?(?:remove|append|prepend|before|after|replaceWith|insertBefore|matches|closest|click)\(", RegexOptions.Multiline)]
    private static partial Regex ElementMethod();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("""(?:\bfrom |\bimport[ (])'(?<name>[^']+)'|(?:href|src)="(?<name>[^"]+)"|\burl\((?<name>[^)]+)""")]
    private static partial Regex Reference();
}
