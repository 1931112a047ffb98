using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>Which files deploy/lint checks.</summary>
[Needs("git")]
public sealed class LintSelectionTests
{
    private const string Setup = """
        source deploy/lint.d/files.sh
        seq 100 >Old.cs
        all_files >"$exempt_list"
        commit
        """;

    [Theory]
    [InlineData("echo new >New.cs", "New.cs")]
    [InlineData("echo new >New.cs; git add New.cs", "New.cs")]
    [InlineData("echo new >'Né w.cs'; commit", "Né w.cs")]
    [InlineData("cp Old.cs Copy.cs; commit", "Copy.cs")]
    [InlineData("echo new >New.cs; rm -rf .git; git init --quiet", "New.cs")]
    public async Task Selects_an_added_file(string change, string expected)
    {
        Assert.Equal([expected], await ScratchRepository.RunAsync(Setup, change, "new_files"));
    }

    [Theory]
    [InlineData("echo rewritten >Old.cs; commit")]
    [InlineData("mv Old.cs Moved.cs; sed -i s/^Old.cs/Moved.cs/ $exempt_list")]
    [InlineData("echo new >New.cs; commit; rm New.cs")]
    [InlineData("mkdir obj; echo new >obj/Generated.cs")]
    public async Task Skips_old_deleted_and_ignored_files(string change)
    {
        Assert.Empty(await ScratchRepository.RunAsync(Setup, change, "new_files"));
    }

    [Fact]
    public async Task Formats_nothing_while_the_list_names_a_missing_file()
    {
        string[] output = await ScratchRepository.RunAsync(Setup, "mv Old.cs Moved.cs; ! deploy/lint --fix 2>&1");

        Assert.Contains("give moved ones their new path", output[0], StringComparison.Ordinal);
        Assert.Equal("Old.cs", output[1]);
    }

    [Fact]
    public async Task Finds_shell_scripts_without_an_extension()
    {
        const string Script = """
            echo '#!/usr/bin/env bash' >bash-script
            echo '#!/bin/sh -e' >posix-script
            echo '#!/usr/bin/python3' >python-script
            echo 'true' >sourced.sh
            new_files | files_in_language shell
            """;

        Assert.Equal(["bash-script", "posix-script", "sourced.sh"], await ScratchRepository.RunAsync(Setup, Script));
    }
}
