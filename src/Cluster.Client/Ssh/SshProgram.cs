using System.Diagnostics;
using System.Globalization;

namespace Cluster.Client.Ssh;

/// <summary>Builds the command lines of the system's ssh for one host.</summary>
/// <param name="context">Provides the environment.</param>
/// <param name="address">The host.</param>
internal sealed class SshProgram(CliContext context, SshAddress address)
{
    /// <summary>Names another program than <c>ssh</c>, such as a script that adds options.</summary>
    public const string Variable = "CLUSTER_SSH";

    /// <summary>They undo settings for interactive logins, and notice a host that is gone.</summary>
    private static readonly string[] Settings =
    [
        "RequestTTY=no",
        "RemoteCommand=none",
        "ClearAllForwardings=yes",
        "ForwardAgent=no",
        "ForwardX11=no",
        "ConnectTimeout=30",
        "ServerAliveInterval=15",
        "ServerAliveCountMax=4",
    ];

    /// <summary>
    /// A socket through which all scripts share one connection, or null. The user then authenticates once, and a
    /// firewall that limits the rate of connections sees only one.
    /// </summary>
    public string? ControlPath { get; init; }

    /// <summary>Whether ssh may ask for passphrases and about host keys.</summary>
    public bool MayPrompt { get; init; } = true;

    /// <summary>Starts a POSIX shell that reads standard input. Every login shell understands this command.</summary>
    public Process StartShell() => Start([], ["exec sh"]);

    /// <summary>Closes the shared connection.</summary>
    public async Task DisconnectAsync()
    {
        if (!Path.Exists(ControlPath))
        {
            return;
        }

        using Process ssh = Start(["-O", "exit"], []);
        await ssh.WaitForExitAsync(CancellationToken.None);
    }

    private Process Start(string[] options, string[] command)
    {
        List<string> settings = [.. Settings];
        if (!MayPrompt)
        {
            settings.Add("BatchMode=yes");
        }

        if (ControlPath is not null)
        {
            settings.AddRange(["ControlMaster=auto", $"ControlPath={ControlPath}", "ControlPersist=5m"]);
        }

        List<string> arguments = [.. options, .. settings.Select(static setting => $"-o{setting}")];
        if (address.User is { } user)
        {
            arguments.AddRange(["-l", user]);
        }

        if (address.Port is { } port)
        {
            arguments.AddRange(["-p", port.ToString(CultureInfo.InvariantCulture)]);
        }

        string program = context.Environment(Variable) is { Length: > 0 } other ? other : "ssh";
        return PipedProcess.Start(new ProcessStartInfo(program, [.. arguments, "--", address.Host, .. command]));
    }
}
