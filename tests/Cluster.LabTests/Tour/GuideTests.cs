using Cluster.LabTests.Ssh;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>Runs the commands of docs/guide as they are written, on the machines of <c>guide.sh</c>.</summary>
[Collection(Collection)]
[Trait("Suite", "setup")]
public sealed class GuideTests(ITestOutputHelper output)
{
    public const string Collection = "guide";

    [Fact]
    public async Task The_guide_ends_with_an_https_site_a_passed_drill_and_nothing_unprotected()
    {
        DirectoryInfo scripts = Directory.CreateTempSubdirectory("guide-");
        try
        {
            foreach (string page in Directory.GetFiles(Path.Combine(PageCommands.Project, "docs", "guide"), "*.md"))
            {
                string[] commands = [.. PageCommands.Read(page).Select(static typed => typed.Command)];
                if (commands.Length > 0)
                {
                    string script = Path.Combine(scripts.FullName, Path.GetFileNameWithoutExtension(page));
                    await File.WriteAllLinesAsync(script, commands, CancellationToken.None);
                }
            }

            await HostScript.RunAsync(output, "Tour/guide.sh", $"GUIDE_PAGES={scripts.FullName}");
        }
        finally
        {
            scripts.Delete(recursive: true);
        }
    }
}
