using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Cluster.Containers.Runtime;

/// <summary>Formats processes of this machine like <c>ps -ef</c>, as Docker does.</summary>
internal static class ProcessTable
{
    /// <summary>The unit in which the kernel reports CPU time to user space.</summary>
    private const int TicksPerSecond = 100;

    /// <summary>Field indexes in /proc/PID/stat, counted after the name, which may contain spaces.</summary>
    private const int Parent = 1, UserTicks = 11, SystemTicks = 12, StartTicks = 19;

    /// <summary>A container can have any number of processes, each with megabytes of arguments.</summary>
    private const int MaxProcesses = 1000, MaxArguments = 400;

    public static string Read(IEnumerable<int> processes)
    {
        DateTimeOffset boot = DateTimeOffset.FromUnixTimeSeconds(Cgroups.CountOf("btime", File.ReadLines("/proc/stat")));
        double uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        StringBuilder table = new(Row("UID", "PID", "PPID", "C", "STIME", "TIME", "CMD"));
        foreach (int pid in processes.Order().Take(MaxProcesses))
        {
            try
            {
                string user = File.ReadLines($"/proc/{pid}/status").First(line => line.StartsWith("Uid:", StringComparison.Ordinal)).Split('\t')[1];
                table.Append(Row(pid, user, File.ReadAllText($"/proc/{pid}/stat"), ReadArguments(pid), boot, uptime));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended.
            }
        }

        return table.ToString();
    }

    /// <summary>Runs the machine's ps with these arguments, as Docker does, and keeps the container's rows.</summary>
    public static async Task<string> ReadByPsAsync(
        IEnumerable<string> arguments, IEnumerable<int> processes, CancellationToken ct)
    {
        ProcessStartInfo start = new("ps", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        try
        {
            using Process ps = Process.Start(start)!;
            Task<string> errors = ps.StandardError.ReadToEndAsync(ct);
            string table = await ps.StandardOutput.ReadToEndAsync(ct), problem = await errors;
            return table.Length > 0
                ? RowsOf(table, processes)
                : throw new RuntimeException($"ps: {problem.Split('\n')[0]}", IsTemporary: false);
        }
        catch (Win32Exception e)
        {
            throw new RuntimeException(
                "arguments of top need ps on the node: install procps, or leave them out", IsTemporary: false, e);
        }
    }

    /// <summary>The heading of a table of ps, and the rows of these processes.</summary>
    internal static string RowsOf(string table, IEnumerable<int> processes)
    {
        string[] lines = table.Split('\n');
        int column = Array.IndexOf(Cells(lines[0]), "PID");
        if (column < 0)
            throw new RuntimeException("the output of ps has no column PID: add -o pid", IsTemporary: false);
        HashSet<string?> wanted = [.. processes.Select(static pid => pid.ToString(CultureInfo.InvariantCulture))];
        IEnumerable<string> rows = lines.Where(line => wanted.Contains(Cells(line).ElementAtOrDefault(column)));
        return string.Join('\n', rows.Take(MaxProcesses).Prepend(lines[0])) + "\n";

        static string[] Cells(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    internal static string Row(int pid, string user, string stat, string arguments, DateTimeOffset boot, double uptimeSeconds)
    {
        int nameEnd = stat.LastIndexOf(')');
        string name = stat[(stat.IndexOf('(', StringComparison.Ordinal) + 1)..nameEnd];
        string[] fields = stat[(nameEnd + 2)..].Split(' ');
        double start = Seconds(StartTicks), busy = Seconds(UserTicks) + Seconds(SystemTicks), age = Math.Max(uptimeSeconds - start, 1);
        string command = arguments.Length > 0 ? arguments.TrimEnd('\0') : $"[{name}]";
        return Row(
            user,
            pid.ToString(CultureInfo.InvariantCulture),
            fields[Parent],
            ((int)(100 * busy / age)).ToString(CultureInfo.InvariantCulture),
            boot.AddSeconds(start).ToLocalTime().ToString(age < 86400 ? "HH:mm" : "MMMdd", CultureInfo.InvariantCulture),
            TimeSpan.FromSeconds(Math.Floor(busy)).ToString("c", CultureInfo.InvariantCulture),
            string.Concat(command.Select(static letter => char.IsControl(letter) ? ' ' : letter)));

        double Seconds(int field) => double.Parse(fields[field], CultureInfo.InvariantCulture) / TicksPerSecond;
    }

    private static string ReadArguments(int pid)
    {
        byte[] arguments = new byte[MaxArguments];
        using FileStream file = new($"/proc/{pid}/cmdline", FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        return Encoding.UTF8.GetString(arguments, 0, file.ReadAtLeast(arguments, arguments.Length, throwOnEndOfStream: false));
    }

    private static string Row(string user, string pid, string parent, string busy, string start, string time, string command) =>
        string.Create(CultureInfo.InvariantCulture, $"{user,-8} {pid,8} {parent,8} {busy,3} {start,5} {time,8} {command}\n");
}
