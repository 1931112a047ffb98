using System.Text;

namespace Cluster.Cli.Firewalls;

/// <summary>One change to the configuration of a host firewall.</summary>
/// <param name="Description">The command, or what happens to a file.</param>
internal sealed record FirewallStep(string Description, Func<CancellationToken, Task> RunAsync)
{
    private const UnixFileMode Readable = WholeFile.Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static FirewallStep Run(string program, params string[] arguments)
    {
        IEnumerable<string> words = arguments.Select(static word => word.Contains(' ') ? $"'{word}'" : word);
        return new($"{program} {string.Join(' ', words)}", ct => AdminProgram.RunAsync(program, arguments, ct));
    }

    /// <summary>Returns no step if the file has this text already.</summary>
    public static List<FirewallStep> Write(string path, string text) =>
        File.Exists(path) && File.ReadAllText(path) == text
            ? []
            : [new($"write {path}", ct => WriteAsync(path, text, ct))];

    /// <summary>Returns no step if there is no such file.</summary>
    public static List<FirewallStep> Delete(string path) =>
        File.Exists(path) ? [new($"delete {path}", ct => Task.Run(() => File.Delete(path), ct))] : [];

    private static Task WriteAsync(string path, string text, CancellationToken ct)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        UnixFileMode mode = OperatingSystem.IsLinux() && File.Exists(path) ? File.GetUnixFileMode(path) : Readable;
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        return WholeFile.WriteAsync(path, replaces: true, mode, file => file.WriteAsync(bytes, ct).AsTask());
    }
}
