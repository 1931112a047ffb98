using Cluster.Cli.Services.Flags;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Containers;

/// <summary>The flags for a standalone container's memory limits and in-memory file systems.</summary>
internal sealed class MemoryFlags : SpecFlags
{
    private readonly Option<string> _most;
    private readonly Option<string> _kept;
    private readonly Option<string> _swap;
    private readonly Option<string> _shared;
    private readonly Option<string[]> _directories;

    public MemoryFlags() : base(isUpdate: false)
    {
        _most = Text("--memory", "Memory limit, such as 64m", "-m");
        _kept = Text("--memory-reservation", "Memory reserved for the container; the cluster does not schedule tasks into it");
        _swap = Text("--memory-swap", "Limit on memory plus swap, such as 128m; -1: unlimited swap (default: none)");
        _shared = Text("--shm-size", "Size of /dev/shm (default: 64m)");
        _directories = Texts("--tmpfs", "Mount a tmpfs: /run, or /run:size=64m,mode=1777");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        long most = ValueOr(flags, _most, 0, Bytes);
        IEnumerable<Mount> directories = (flags.GetValue(_directories) ?? []).Select(static text => TmpfsSyntax.Parse(text).OrFail());
        if (HostConfigJson.SharedMemoryOf(ValueOr(flags, _shared, 0, Bytes)) is { } shared) directories = directories.Append(shared);
        return spec with
        {
            Container = spec.Container with { Mounts = [.. spec.Container.Mounts, .. directories] },
            Resources = spec.Resources with
            {
                Limits = spec.Resources.Limits with { MemoryBytes = most },
                Reservations = spec.Resources.Reservations with { MemoryBytes = ValueOr(flags, _kept, 0, Bytes) },
                SwapBytes = ValueOr<long?>(flags, _swap, null, text => SwapSize.Beyond(text == "-1" ? -1 : Bytes(text), most).OrFail()),
            },
        };
    }

    private static long Bytes(string text) => ByteSize.Parse(text).OrFail();
}
