using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>Which files deploy/lint checks.</summary>
[Needs("git")]
public sealed class LintSelectionTests
{
    private const string Baseline = """
        source deploy/lint.d/files.sh
        seq 100 >Old.cs
        commit
        git tag baseline
        """;

    [Theory]
    [InlineData("echo new >New.cs", "New.cs")]
    [InlineData("echo new >New.cs; git add New.cs", "New.cs")]
    [InlineData("echo new >'Né w.cs'; commit", "Né w.cs")]
    [InlineData("echo new >New.cs; commit; mv New.cs Moved.cs; commit", "Moved.cs")]
    [InlineData("cp Old.cs Copy.cs; commit", "Copy.cs")]
    [InlineData("rm Old.cs; echo new >New.cs; commit", "New.cs")]
    [InlineData("mv Old.cs Moved.cs; commit; echo new >Old.cs", "Old.cs")]
    public async Task Selects_an_added_file(string change, string expected)
    {
        Assert.Equal([expected], await ScratchRepository.RunAsync(Baseline, change, "new_files baseline"));
    }

    [Theory]
    [InlineData("echo rewritten >Old.cs; commit")]
    [InlineData("mv Old.cs Moved.cs")]
    [InlineData("git mv Old.cs Moved.cs; echo rewritten >Moved.cs")]
    [InlineData("mv Old.cs 'Mové d.cs'; echo edited >>'Mové d.cs'; commit")]
    [InlineData("mv Old.cs Moved.cs; commit; echo rewritten >Moved.cs; commit; mv Moved.cs Again.cs; commit")]
    [InlineData("git switch -qc side; mv Old.cs Moved.cs; commit; git switch -q -; git merge -q --no-ff -m merge side")]
    [InlineData("rm Old.cs; commit; git revert --no-commit HEAD; commit")]
    [InlineData("echo new >New.cs; commit; rm New.cs")]
    [InlineData("mkdir obj; echo new >obj/Generated.cs")]
    public async Task Skips_old_deleted_and_ignored_files(string change)
    {
        Assert.Empty(await ScratchRepository.RunAsync(Baseline, change, "new_files baseline"));
    }

    [Fact]
    public async Task Leaves_the_index_unchanged()
    {
        const string Script = "echo new >New.cs; new_files baseline >/dev/null; git status --porcelain";

        Assert.Equal(["?? New.cs"], await ScratchRepository.RunAsync(Baseline, Script));
    }

    [Fact]
    public async Task Finds_shell_scripts_without_an_extension()
    {
        const string Script = """
            echo '#!/usr/bin/env bash' >bash-script
            echo '#!/bin/sh -e' >posix-script
            echo '#!/usr/bin/python3' >python-script
            echo 'true' >sourced.sh
            new_files baseline | files_in_language shell
            """;

        Assert.Equal(["bash-script", "posix-script", "sourced.sh"], await ScratchRepository.RunAsync(Baseline, Script));
    }

    [Theory]
    [InlineData("commit")]
    [InlineData("rm -rf .git")]
    public async Task Fails_without_the_baseline_commit(string change)
    {
        string[] output = await ScratchRepository.RunAsync(change, "! deploy/lint 2>&1");

        Assert.Contains("needs the git history", output[^1], StringComparison.Ordinal);
    }
}
