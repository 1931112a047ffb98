using System.Text;
using Cluster.Cli.Terminals;
using Cluster.Client;

namespace Cluster.Cli.CommandLine;

/// <summary>Connects a <see cref="CliContext"/> to this process's terminal and environment.</summary>
internal static class ProcessContext
{
    /// <summary>The daemon's path in the package. In a build it is next to the CLI.</summary>
    private const string InstalledDaemon = "/usr/bin/clusterd";

    public static CliContext Create() =>
        new()
        {
            // Console.Out would pass a long text on in pieces of 256 characters.
            RawOutput = TextWriter.Synchronized(
                new StreamWriter(Console.OpenStandardOutput(), Console.OutputEncoding, 16 << 10)
                {
                    AutoFlush = true,
                    NewLine = CliContext.LineEnd,
                }
            ),
            RawError = Console.Error,
            IsTerminal = OperatingSystem.IsWindows()
                ? WindowsConsole.ObeysEscapes
                : !Console.IsErrorRedirected
                    && System.Environment.GetEnvironmentVariable("TERM") is not (null or "dumb"),
            Width = static () => ConsoleSize.Read().Columns,
            Height = static () => ConsoleSize.Read().Rows,
            IsInputTerminal = !Console.IsInputRedirected,
            IsOutputTerminal = !Console.IsOutputRedirected,
            WhenUnread = ClosedPipe.WhenGone,
            Environment = VariableOf,
            ReadSecret = SecretPrompt.Read,
            OpenInput = Console.OpenStandardInput,
            OpenOutput = Console.OpenStandardOutput,
            OpenError = Console.OpenStandardError,
            TakeTerminal = static resized =>
                OperatingSystem.IsWindows() ? new WindowsTerminal(resized) : new RawTerminal(resized),
            IsDaemonInstalled = static () =>
                File.Exists(InstalledDaemon) || File.Exists(Path.Combine(AppContext.BaseDirectory, "clusterd")),
        };

    private static string? VariableOf(string name) =>
        System.Environment.GetEnvironmentVariable(name)
        ?? name switch
        {
            // sudo does not pass PWD on, and without it ${PWD}/data would be another directory.
            "PWD" => Directory.GetCurrentDirectory(),
            "HOME" when OperatingSystem.IsWindows() => System.Environment.GetFolderPath(
                System.Environment.SpecialFolder.UserProfile
            ),
            _ => null,
        };
}

/// <summary>Detects that the program reading standard output through a pipe has exited.</summary>
internal static class ClosedPipe
{
    /// <summary>
    /// The kernel reports this at once. Otherwise only a write would notice, and the next line may take hours.
    /// </summary>
    /// <returns>A token that is cancelled when the reader has gone, or never if there is no pipe.</returns>
    public static CancellationToken WhenGone()
    {
        if (!Console.IsOutputRedirected)
            return CancellationToken.None;
        CancellationTokenSource gone = new();
        new Thread(() =>
        {
            if (!OperatingSystem.IsWindows() && Interop.WaitForReaderToGo(Interop.StandardOutput))
                gone.Cancel();
        })
        {
            IsBackground = true,
            Name = "output reader",
        }.Start();
        return gone.Token;
    }
}

/// <summary>Prompts for a line without echoing it.</summary>
internal static class SecretPrompt
{
    /// <returns>Null if there is no line.</returns>
    public static string? Read(string question)
    {
        if (Console.IsInputRedirected)
            return Console.In.ReadLine();
        Console.Error.Write(question);
        StringBuilder line = new();
        for (ConsoleKeyInfo key; (key = Console.ReadKey(intercept: true)).Key != ConsoleKey.Enter; )
        {
            if (key.Key == ConsoleKey.Backspace && line.Length > 0)
                line.Length--;
            else if (!char.IsControl(key.KeyChar))
                line.Append(key.KeyChar);
        }

        Console.Error.WriteLine();
        return line.ToString();
    }
}
