using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Leftovers;
using Cluster.LabTests.Soak.Checks;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Observers;

/// <summary>
/// Records what the hosts hold. It looks after each round, because a later reboot would remove a leak.
/// </summary>
internal sealed class LeakWatcher(Lab lab, Terminal terminal, Timeline timeline, CancellationToken ct)
{
    /// <summary>The first call must come before anything is deployed.</summary>
    public async Task LookAsync()
    {
        try
        {
            await Eventually.HoldsAsync(
                "only current tasks have containers",
                Eventually.Patience,
                _ => FindOrphansAsync(),
                ct
            );
            await lab.CheckAsync(ct);
        }
        catch (TimeoutException e) when (!ct.IsCancellationRequested)
        {
            timeline.Add(new LeftoversFound(e.Message));
        }

        List<UsageSample> earlier = [.. timeline.Entries.OfType<UsageSample>()];
        UsageSample sample = null!;

        // Connections close and garbage is collected some time after their use. Only what stays is a leak.
        await Waiting.WhileAsync(
            async () =>
            {
                sample = await MeasureAsync();
                return Leaks.FindExcess(earlier, sample).Any();
            },
            Eventually.Patience,
            ct
        );
        timeline.Add(sample);
    }

    /// <summary>A node that was down may still run, and own, the tasks that were replaced meanwhile.</summary>
    private async Task<string?> FindOrphansAsync()
    {
        IReadOnlyList<TaskRow> tasks = await terminal.ListTasksAsync($"node ps {string.Join(' ', lab.Hosts)}");
        HashSet<string> current = [.. tasks.Where(static task => task.IsRunning).Select(static task => task.Id)];
        List<ContainerRow> orphans =
        [
            .. (await lab.ContainersAsync(ct)).Where(one => one.State == "RUNNING" && !current.Contains(one.Id)),
        ];
        return orphans.Count == 0 ? null : string.Join('\n', orphans);
    }

    private async Task<UsageSample> MeasureAsync()
    {
        List<MachineProcess> processes =
        [
            .. Directory
                .EnumerateDirectories("/proc")
                .Where(static directory => char.IsAsciiDigit(Path.GetFileName(directory)[0]))
                .Select(MachineProcess.Read)
                .OfType<MachineProcess>(),
        ];
        List<ProcessUsage?> usages = [];
        foreach (string host in lab.Hosts)
        {
            int containers = (await lab.ContainersAsync(host, ct)).Count;
            ulong hostName = KernelNamespace.At(lab.HostOf(host).NameFile);
            usages.AddRange(
                from process in processes
                where process.HostName == hostName
                let program = ProgramOf(process.Arguments.Split(' '))
                where program is not null
                orderby program
                select Measure(process.Id, host, program, containers)
            );
        }

        return new([.. usages.OfType<ProcessUsage>()]);
    }

    private static string? ProgramOf(string[] arguments) =>
        (Path.GetFileName(arguments[0]), arguments.ElementAtOrDefault(1)) switch
        {
            ("clusterd", "--state-dir") => "clusterd",
            ("clusterd", "--serve-dns") => "dns",
            ("clusterd", "--serve-routes") => "proxy",
            ("containerd", _) => "containerd",
            _ => null,
        };

    private static ProcessUsage? Measure(int process, string host, string program, int containers)
    {
        try
        {
            string? memory = File.ReadLines($"/proc/{process}/status")
                .FirstOrDefault(static line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
            if (memory is null)
                return null;

            int kilobytes = int.Parse(string.Concat(memory.Where(char.IsAsciiDigit)), CultureInfo.InvariantCulture);
            int descriptors = Directory.GetFileSystemEntries($"/proc/{process}/fd").Length;
            return new(host, program, descriptors, kilobytes / 1024, containers);
        }
        catch (IOException)
        {
            return null; // it has exited
        }
    }
}
