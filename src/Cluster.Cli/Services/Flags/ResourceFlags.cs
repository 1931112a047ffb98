using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for each task's resource limits, reservations and logging.</summary>
internal sealed class ResourceFlags : SpecFlags
{
    private readonly Option<string> _limitCpu;
    private readonly Option<string> _limitMemory;
    private readonly Option<long?> _limitPids;
    private readonly Option<string> _swap;
    private readonly Option<string> _reserveCpu;
    private readonly Option<string> _reserveMemory;
    private readonly ListFlag _generic;
    private readonly Option<string> _logDriver;
    private readonly Option<string[]> _logOptions;

    public ResourceFlags(bool isUpdate)
        : base(isUpdate)
    {
        _limitCpu = Text("--limit-cpu", "CPU limit for each task, such as 0.5 (default: 0, unlimited)");
        _limitMemory = Text("--limit-memory", "Memory limit for each task, such as 64m (default: 0, unlimited)");
        _swap = Text("--memory-swap", "Swap for each task beyond --limit-memory, such as 64m; -1: unlimited (default: none)");
        _limitPids = LongNumber("--limit-pids", "Maximum number of processes in each task (default: 0, unlimited)");
        _reserveCpu = Text("--reserve-cpu", "CPUs to reserve for each task");
        _reserveMemory = Text("--reserve-memory", "Memory to reserve for each task");
        _generic = List(
            "--generic-resource", "Generic resources to reserve for each task, such as gpu=2; 'clusterd --generic-resource' declares them",
            "generic resource",
            "its kind");
        _logDriver = Text("--log-driver", "json-file (default), local, journald, syslog or none");
        _logOptions = Texts(
            "--log-opt", "Log driver option, such as max-size=10m, tag={{.Name}} or syslog-address=udp://192.0.2.5:514; labels=NAME,NAME and "
                + "env=NAME,NAME for 'service logs --details'");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        (Resources limits, Resources reservations) = (spec.Resources.Limits, spec.Resources.Reservations);
        return spec with
        {
            Resources = new ResourceRequirements
            {
                Limits = new Resources(ValueOr(flags, _limitCpu, limits.NanoCpus, Cpus), ValueOr(flags, _limitMemory, limits.MemoryBytes, Bytes)),
                Reservations = new Resources(
                    ValueOr(flags, _reserveCpu, reservations.NanoCpus, Cpus), ValueOr(flags, _reserveMemory, reservations.MemoryBytes, Bytes)),
                Generic = _generic.Apply(
                    spec.Resources.Generic, _generic.Removed(flags).SelectMany(static text => text.Split(',')),
                    _generic.Added(flags).SelectMany(static text => text.Split(',')).Select(Wanted),
                    static one => one.Kind, static (one, name) => one.Kind == name.Split('=')[0].Trim()),
                PidsLimit = flags.GetValue(_limitPids) ?? spec.Resources.PidsLimit,
                SwapBytes = ValueOr(
                    flags, _swap, spec.Resources.SwapBytes, static text => text == "-1" ? -1 : Bytes(text) is > 0 and var swap ? swap : null),
            },
            LogDriver = ReadLogDriver(flags, spec.LogDriver),
        };
    }

    private static long Cpus(string text) => CpuCount.Parse(text).OrFail();

    private static GenericResource Wanted(string text) => GenericResourceSyntax.ParseWanted(text).OrFail();

    private static long Bytes(string text) => ByteSize.Parse(text).OrFail();

    /// <summary>
    /// If a driver is named, it gets only the given options. Otherwise they are merged into the existing ones.
    /// </summary>
    private LogDriver? ReadLogDriver(ParseResult flags, LogDriver? present)
    {
        if (!IsGiven(flags, _logDriver) && !IsGiven(flags, _logOptions)) return present;
        string? name = TextOr(flags, _logDriver, present?.Name);
        Labels options = LabelSyntax.Parse(flags.GetValue(_logOptions) ?? []).OrFail();
        if (name is null && options == Labels.Empty) return null;
        Labels before = IsGiven(flags, _logDriver) ? Labels.Empty : present?.Options ?? Labels.Empty;
        return new LogDriver(name ?? LogDriver.JsonFile, options.Items.Aggregate(before, static (all, option) => all.With(option.Key, option.Value)));
    }
}
