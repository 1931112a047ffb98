using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Cluster.Agent.Hosting;
using Cluster.Model.Doctor;

namespace Cluster.Containers.Doctor;

/// <summary>Checks the programs that run containers: that they are installed, and their versions.</summary>
internal static partial class RuntimePrograms
{
    private const string Runc = "runc";
    private const string RuncFix = "install runc 1.1 or newer: 'apt-get install --reinstall runc'";
    private const string ContainerdFix = "install containerd 1.6 or newer: 'apt-get install --reinstall containerd'";

    private static readonly Version MinContainerd = new(1, 6);

    /// <summary>Earlier versions ignore <c>rro</c>, and leave the submounts of a read-only mount writable.</summary>
    private static readonly Version MinRunc = new(1, 1);

    /// <param name="containerd">The name or path of containerd.</param>
    public static Finding? FindMissing(string containerd)
    {
        foreach (string program in (string[])[containerd, "containerd-shim-runc-v2"])
        {
            if (!Tool.IsInstalled(program))
            {
                return Finding.Obstacle(Checks.Containerd, $"{program} is not installed", ContainerdFix);
            }
        }

        return Tool.IsInstalled(Runc) ? null : Finding.Obstacle(Checks.Runc, "runc is not installed", RuncFix);
    }

    public static async Task<Finding?> CheckRuncAsync(CancellationToken ct)
    {
        try
        {
            (int code, string output, string errors) = await Tool.RunAsync(Runc, Runc, ["--version"], input: null, ct);
            return JudgeRunc(code, output, errors);
        }
        catch (MissingProgramException e)
        {
            return Finding.Obstacle(Checks.Runc, $"runc cannot be started: {ReasonOf(e)}", RuncFix);
        }
    }

    public static Finding? JudgeContainerd(string version) =>
        IsOlder(version, MinContainerd)
            ? Finding.Failure(Checks.Containerd, $"containerd {version} is too old", ContainerdFix)
            : null;

    internal static Finding? JudgeRunc(int exitCode, string output, string errors)
    {
        if (exitCode != 0)
        {
            return Finding.Obstacle(
                Checks.Runc,
                $"'runc --version' exits with {exitCode}: {FirstLine(errors)}",
                RuncFix
            );
        }

        // Another runtime that is installed as runc has versions of its own.
        string version = FirstLine(output);
        bool isOld = version.StartsWith("runc version", StringComparison.Ordinal) && IsOlder(version, MinRunc);
        return isOld ? Finding.Failure(Checks.Runc, $"{version} is too old", RuncFix) : null;
    }

    private static string ReasonOf(MissingProgramException e) =>
        e.InnerException is Win32Exception cause ? Marshal.GetPInvokeErrorMessage(cause.NativeErrorCode) : e.Message;

    private static string FirstLine(string text) => text.Trim().Split('\n')[0];

    /// <summary>A development build without a version number is not older.</summary>
    /// <summary>The major and minor number in what a program says of its version. Null if it has none.</summary>
    public static Version? VersionIn(string text) =>
        Version.TryParse(VersionNumber().Match(text).Value, out Version? version) ? version : null;

    private static bool IsOlder(string text, Version least) => VersionIn(text) is { } version && version < least;

    [GeneratedRegex(@"[0-9]+\.[0-9]+")]
    private static partial Regex VersionNumber();
}
