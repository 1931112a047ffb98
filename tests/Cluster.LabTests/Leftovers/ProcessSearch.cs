using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Leftovers;

/// <summary>The processes of this machine as they are now.</summary>
internal sealed partial class ProcessSearch
{
    private const string Shim = "containerd-shim";

    private readonly Dictionary<int, MachineProcess> _processes = Directory.EnumerateDirectories("/proc")
        .Where(directory => int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out _))
        .Select(MachineProcess.Read).OfType<MachineProcess>().ToDictionary(process => process.Id);

    /// <summary>
    /// clusterd, containerd and the processes of encrypted networks belong to the system; a shim must be a task's, which its arguments name, and what
    /// runs in a container is below its shim. A process with another parent has lost its shim.
    /// </summary>
    public IEnumerable<string> Find(LabHost host)
    {
        ulong network = KernelNamespace.At(host.NetworkFile), name = KernelNamespace.At(host.NameFile);
        int daemon = host.DaemonId;
        foreach (MachineProcess process in _processes.Values)
        {
            List<MachineProcess> line = [.. Line(process)];
            bool isHere = line.Exists(some => some.Id != 1 && (some.Network == network || some.HostName == name || some.IsInGroup(host.FullName)));
            if (!isHere || line.Exists(some => some.Id == daemon) || SystemProgram().IsMatch(process.Arguments)) continue;
            if (IsShim(process)) yield return $"shim {process}";
            else if (!line.Exists(IsShim)) yield return $"process {process}";
        }
    }

    private static bool IsShim(MachineProcess process) =>
        Path.GetFileName(process.Arguments.Split(' ')[0]).StartsWith(Shim, StringComparison.Ordinal);

    /// <summary>The process, and all above it.</summary>
    private IEnumerable<MachineProcess> Line(MachineProcess process)
    {
        for (MachineProcess? at = process; at is not null; at = _processes.GetValueOrDefault(at.Parent)) yield return at;
    }

    [GeneratedRegex("^([^ ]*/)?(containerd( |$)|clusterd --serve-(routes|dns) |wireguard-go cluster-w)")]
    private static partial Regex SystemProgram();
}
