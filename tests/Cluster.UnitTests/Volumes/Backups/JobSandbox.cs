using System.Diagnostics;
using System.Globalization;
using Cluster.Backups.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>Runs a backup job on this machine, with a temporary directory in place of its mounts.</summary>
internal sealed class JobSandbox : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("backups-").FullName;

    public JobSandbox()
    {
        Write("run/secrets/restic-password", "secret");
        Write("data/file", "old");
        Directory.CreateDirectory(PathOf("repository"));
        Directory.CreateDirectory(PathOf("tmp"));
    }

    public static BackupRepository Repository { get; } =
        new("/backups", "password", "", VolumeSnapshotNames.ResticImage);

    public TimeProvider Time { get; set; } = TimeProvider.System;

    private string SearchPath => $"{PathOf("bin")}:{Environment.GetEnvironmentVariable("PATH")}";

    public static ServiceSpec Job(string action, params string[] arguments) =>
        Repository.EngineJob("job", action, arguments, [], TimeSpan.Zero);

    public string PathOf(string name) => Path.Combine(_root, name);

    public void Write(string name, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), content);
    }

    /// <summary>Puts a shell script in the place of a program. It finds the sandbox in <c>$ROOT</c>.</summary>
    public void Fake(string program, string script)
    {
        Write($"bin/{program}", $"#!/bin/sh\nROOT={_root}\n{script}\n");
        File.SetUnixFileMode(
            PathOf($"bin/{program}"),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
    }

    /// <summary>Also returns when the job has ended.</summary>
    public async Task WaitForFileAsync(string name, Task job)
    {
        while (!job.IsCompleted && !File.Exists(PathOf(name)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        }
    }

    /// <summary>Runs the engine, or the job's shell command as on a node that has no engine.</summary>
    public Task<JobResult> RunAsync(ServiceSpec job, CancellationToken ct = default)
    {
        Dictionary<string, string> variables = job
            .Container.Env.Select(static text => text.Split('=', 2))
            .ToDictionary(
                static pair => pair[0],
                pair => pair[1] is "/repository" or "/tmp/cache" ? _root + pair[1] : pair[1]
            );
        variables["RESTIC_PASSWORD_FILE"] = _root + variables["RESTIC_PASSWORD_FILE"];
        variables["PATH"] = SearchPath;
        return BackupJobs.NeedsEngine(job.Container)
            ? RunEngineAsync(job.Container, variables, ct)
            : RunShellAsync(job.Container, variables, ct);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private async Task<JobResult> RunEngineAsync(
        ContainerSpec container,
        Dictionary<string, string> variables,
        CancellationToken ct
    )
    {
        using StringWriter output = new(CultureInfo.InvariantCulture);
        using StringWriter errors = new(CultureInfo.InvariantCulture);
        CliContext context = new()
        {
            RawOutput = output,
            RawError = errors,
            Time = Time,
            Environment = variables.GetValueOrDefault,
        };
        try
        {
            await new VolumeJob(context, _root).RunAsync([container.Command[^1], .. container.Args], ct);
            return new JobResult(0, output.ToString(), errors.ToString());
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } error)
        {
            return new JobResult((e as CliException)?.ExitCode ?? 1, output.ToString(), errors + error);
        }
    }

    private async Task<JobResult> RunShellAsync(
        ContainerSpec container,
        Dictionary<string, string> variables,
        CancellationToken ct
    )
    {
        string script = container.Command[2];
        foreach (string path in (string[])["/tmp/", "/run/", "/opt/", BackupJobLayout.Data, BackupJobLayout.Repository])
        {
            script = script.Replace(path, _root + path, StringComparison.Ordinal);
        }

        ProcessStartInfo start = new(
            container.Command[0],
            [container.Command[1], script, container.Command[3], .. container.Args]
        );
        foreach ((string name, string value) in variables)
        {
            start.Environment[name] = value;
        }

        using Process shell = PipedProcess.Start(start);
        Task<string> errors = shell.StandardError.ReadToEndAsync(ct);
        string output = await shell.StandardOutput.ReadToEndAsync(ct);
        await shell.WaitForExitAsync(ct);
        return new JobResult(shell.ExitCode, output, await errors);
    }
}

internal sealed record JobResult(int ExitCode, string Output, string Errors)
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
