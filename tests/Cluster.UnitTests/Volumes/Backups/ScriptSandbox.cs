using System.Diagnostics;
using Cluster.Backups.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>Runs the command of a job on this machine, with a temporary directory in place of its mounts.</summary>
internal sealed class ScriptSandbox : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("backups-").FullName;

    public ScriptSandbox()
    {
        Write("run/secrets/restic-password", "secret");
        Write("data/file", "old");
        Directory.CreateDirectory(PathOf("repository"));
    }

    public static BackupRepository Repository { get; } =
        new("/backups", "password", "", VolumeSnapshotNames.ResticImage);

    public string PathOf(string name) => Path.Combine(_root, name);

    public void Write(string name, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), content);
    }

    /// <summary>Puts a shell script in the place of a program.</summary>
    public void Fake(string program, string script)
    {
        Write($"bin/{program}", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(PathOf($"bin/{program}"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public Task<ScriptResult> RunAsync(string script) => RunAsync(Repository.Job("job", script, [], [], TimeSpan.Zero));

    public async Task<ScriptResult> RunAsync(ServiceSpec job)
    {
        ContainerSpec container = job.Container;
        ProcessStartInfo start = new(
            container.Command[0],
            [.. container.Command.Skip(1).Select(Relocate), .. container.Args]
        )
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string[] variable in container.Env.Select(static text => text.Split('=', 2)))
        {
            start.Environment[variable[0]] = Relocate(variable[1]);
        }

        start.Environment["TMPDIR"] = Directory.CreateDirectory(PathOf($"tmp-{Path.GetRandomFileName()}")).FullName;
        start.Environment["RESTIC_CACHE_DIR"] = PathOf("cache");
        start.Environment["PATH"] = $"{PathOf("bin")}:{start.Environment["PATH"]}";
        using Process shell = Process.Start(start)!;
        Task<string> errors = shell.StandardError.ReadToEndAsync();
        string output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        return new ScriptResult(shell.ExitCode, output, await errors);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private string Relocate(string text) =>
        text.Replace("/run/", PathOf("run/"), StringComparison.Ordinal)
            .Replace(BackupScripts.Data, PathOf("data"), StringComparison.Ordinal)
            .Replace(BackupScripts.Repository, PathOf("repository"), StringComparison.Ordinal);
}

internal sealed record ScriptResult(int ExitCode, string Output, string Errors)
{
    public string OrFail()
    {
        Assert.True(ExitCode == 0, Errors);
        return Output;
    }

    public void AssertFailed(string reason)
    {
        Assert.Contains(reason, Errors, StringComparison.Ordinal);
        Assert.Equal(1, ExitCode);
    }
}
