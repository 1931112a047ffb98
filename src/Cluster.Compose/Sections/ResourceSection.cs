namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>deploy.resources</c>. Where it is silent, the equivalent older container keys apply.
/// </summary>
internal static class ResourceSection
{
    public static ResourceRequirements Read(Field field, FieldMap service, GpuRequests gpus)
    {
        FieldMap map = field.Map();
        FieldMap limits = map["limits"].Map(), reservations = map["reservations"].Map();
        Field cpus = First(limits["cpus"], service["cpus"]);
        long quota = Quota(First(cpus, service["cpu_quota"]), First(cpus, service["cpu_period"]), isOther: cpus.IsPresent);
        ResourceRequirements result = new()
        {
            Limits = new Resources(cpus.Parse(CpuCount.Parse) ?? quota, First(limits["memory"], service["mem_limit"]).Bytes() ?? 0),
            Reservations = new Resources(
                reservations["cpus"].Parse(CpuCount.Parse) ?? 0, First(reservations["memory"], service["mem_reservation"]).Bytes() ?? 0),
            Generic = [.. reservations["generic_resources"].Items().Select(Generic).OfType<GenericResource>(), .. gpus.Reserved],
            SwapBytes = Swap(service["memswap_limit"], First(limits["memory"], service["mem_limit"]).Bytes() ?? 0),
            PidsLimit = Math.Max(0, First(limits["pids"], service["pids_limit"]).Number(least: -1) ?? 0),
            Cgroup = CgroupSection.Read(service),
            LayerBytes = CgroupSection.ReadLayerBytes(service["storage_opt"]),
        };
        limits.Done();
        _ = reservations["devices"]; // GpuRequests reads them
        reservations.Done();
        map.Done();
        return result;
    }

    /// <summary>
    /// Converts a CPU quota in microseconds per period, the way to set limits before <c>cpus</c> existed.
    /// </summary>
    /// <param name="isOther">Whether <c>cpus</c> applies instead.</param>
    private static long Quota(Field quota, Field period, bool isOther)
    {
        const int LongestMicroseconds = 1_000_000, UsualMicroseconds = 100_000, LeastMicroseconds = 1_000;
        if (isOther) return 0;
        int length = period.Number(LeastMicroseconds, LongestMicroseconds) ?? UsualMicroseconds;
        if (!quota.IsPresent && period.IsPresent) period.Warn("this has no effect without cpu_quota");
        return Math.Max(0, quota.Number(least: -1) ?? 0) * CpuCount.NanosPerCpu / length;
    }

    /// <summary>Reads <c>discrete_resource_spec: {kind: gpu, value: 2}</c>.</summary>
    private static GenericResource? Generic(Field item)
    {
        FieldMap map = item.Map(), amount = map["discrete_resource_spec"].Map();
        Field kind = amount["kind"], value = amount["value"];
        amount.Done();
        map.Done();
        if (!kind.IsPresent || !value.IsPresent) item.Error("this must be discrete_resource_spec: {kind: KIND, value: NUMBER}");
        else if (kind.Text() is { } name && value.Number(least: 1) is { } count) return new GenericResource(name, count);
        return null;
    }

    /// <summary>In Compose the value is memory and swap together.</summary>
    private static long? Swap(Field field, long memory)
    {
        if (!field.IsPresent || field.Text() == "-1") return field.IsPresent ? -1 : null;
        long swap = (field.Bytes() ?? memory) - memory;
        if (swap < 0) field.Error("this is memory and swap together: it cannot be less than the memory limit");
        return swap > 0 ? swap : null;
    }

    private static Field First(Field counting, Field older)
    {
        if (counting.IsPresent && older.IsPresent) older.Warn("this has no effect: another key sets the same value and takes precedence");
        return counting.IsPresent ? counting : older;
    }
}
