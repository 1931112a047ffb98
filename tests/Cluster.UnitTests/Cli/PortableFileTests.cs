using Cluster.Cli.Containers.Copying;
using Cluster.Model.Parsing;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>What replaces the calls of Linux on other systems must give the same results.</summary>
public sealed class PortableFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-portable-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("script")]
    [InlineData("folder")]
    [InlineData("folder/.")]
    [InlineData("to-script")]
    [InlineData("to-folder")]
    [InlineData("to-nothing")]
    public void Reads_type_mode_and_time_as_the_kernel_reports_them(string name)
    {
        File.WriteAllText(PathOf("script"), "#!/bin/sh\n");
        File.SetUnixFileMode(PathOf("script"), (UnixFileMode)0b111_101_000);
        Directory.CreateDirectory(PathOf("folder"));
        foreach (string target in (string[])["script", "folder", "nothing"])
        {
            File.CreateSymbolicLink(PathOf("to-" + target), target);
        }

        var expected = LocalFiles.StatusOf(PathOf(name))!.Value;
        var portable = LocalFiles.PortableStatusOf(PathOf(name))!.Value;

        Assert.Equal(expected.Mode, portable.Mode);
        Assert.Equal(expected.ModifiedAtSeconds, portable.ModifiedAtSeconds);
        Assert.Equal(name == "script" ? expected.Size : 0, portable.Size);
    }

    [Fact]
    public void Notices_a_changed_or_missing_file()
    {
        Assert.Null(LocalFiles.PortableStatusOf(PathOf("file")));
        File.WriteAllText(PathOf("file"), "text");
        var before = LocalFiles.PortableStatusOf(PathOf("file"));
        Assert.Equal(before, LocalFiles.PortableStatusOf(PathOf("file")));

        File.SetLastWriteTimeUtc(PathOf("file"), File.GetLastWriteTimeUtc(PathOf("file")).AddMilliseconds(1));

        Assert.NotEqual(before, LocalFiles.PortableStatusOf(PathOf("file")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    [InlineData("./a//b/")]
    [InlineData("../../a/../b/.")]
    [InlineData("**/*.log")]
    [InlineData(@"a\*b/...")]
    public void Cleans_a_path_as_Linux_does(string path) =>
        Assert.Equal(Path.GetFullPath(path, "/").Trim('/'), SlashPath.Clean(path));

    private string PathOf(string name) => Path.Combine(_directory, name);
}
