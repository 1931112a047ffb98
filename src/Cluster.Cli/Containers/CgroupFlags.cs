using Cluster.Model.Specs;

namespace Cluster.Cli.Containers;

/// <summary>The flags for a standalone container's share of the machine's CPUs and disks.</summary>
internal sealed class CgroupFlags
{
    private readonly Option<int?> _cpuShares =
        new("--cpu-shares", "-c") { Description = "CPU shares (relative weight) (default: 1024)" };

    private readonly Option<int?> _cpuPeriod = new("--cpu-period") { Description = "CPU period for --cpu-quota, in microseconds; --cpus sets both" };
    private readonly Option<int?> _cpuQuota = new("--cpu-quota") { Description = "CPU time allowed in each period, in microseconds" };
    private readonly Option<string> _cpus = new("--cpuset-cpus") { Description = "CPUs that the container may run on, such as 0-2,4" };
    private readonly Option<string> _memoryNodes = new("--cpuset-mems") { Description = "Memory nodes that the container may use, such as 0,1" };

    private readonly Option<int?> _ioWeight =
        new("--blkio-weight") { Description = "Block I/O weight relative to other containers, from 10 to 1000" };

    private readonly (Option<string[]> Option, DeviceRateKind Kind)[] _rates =
    [
        (Rate("--blkio-weight-device", "Relative I/O weight on one device, such as /dev/sda:500"), DeviceRateKind.Weight),
        (Rate("--device-read-bps", "Limit bytes read per second from a device, such as /dev/sda:1m"), DeviceRateKind.ReadBytes),
        (Rate("--device-write-bps", "Limit bytes written per second to a device, such as /dev/sda:1m"), DeviceRateKind.WriteBytes),
        (Rate("--device-read-iops", "Limit reads per second from a device, such as /dev/sda:100"), DeviceRateKind.ReadOperations),
        (Rate("--device-write-iops", "Limit writes per second to a device, such as /dev/sda:100"), DeviceRateKind.WriteOperations),
    ];

    private readonly Option<string[]> _storage = Rate("--storage-opt", "Limit what the container writes outside its mounts, such as size=2g");

    public IEnumerable<Option> Options =>
        [_cpuShares, _cpuPeriod, _cpuQuota, _cpus, _memoryNodes, _ioWeight, _storage, .. _rates.Select(static rate => rate.Option)];

    public CgroupLimits Read(ParseResult flags) => new()
    {
        CpuShares = flags.GetValue(_cpuShares) ?? 0,
        CpuPeriod = flags.GetValue(_cpuPeriod) ?? 0,
        CpuQuota = flags.GetValue(_cpuQuota) ?? 0,
        Cpus = flags.GetValue(_cpus) ?? "",
        MemoryNodes = flags.GetValue(_memoryNodes) ?? "",
        IoWeight = flags.GetValue(_ioWeight) ?? 0,
        DeviceRates =
        [
            .. from rate in _rates
               from text in flags.GetValue(rate.Option) ?? []
               select Parse(rate.Option.Name, rate.Kind, text),
        ],
    };

    public long ReadLayerBytes(ParseResult flags) =>
        (flags.GetValue(_storage) ?? []).Select(static text => StorageOptionSyntax.Parse(text).OrFail()).LastOrDefault();

    private static DeviceRate Parse(string flag, DeviceRateKind kind, string text)
    {
        int colon = text.LastIndexOf(':');
        return colon > 0
            ? new DeviceRate(kind, text[..colon], ByteSize.Parse(text[(colon + 1)..]).OrFail())
            : throw new CliException($"{flag} '{text}' is not DEVICE:RATE, such as /dev/sda:100");
    }

    private static Option<string[]> Rate(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.OneOrMore };
}
