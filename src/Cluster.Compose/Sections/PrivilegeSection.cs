namespace Cluster.Compose.Sections;

/// <summary>Reads a container's access to its node. The node must allow most of it (<c>clusterd --allow</c>).</summary>
internal sealed class PrivilegeSection(SourceFiles files)
{
    public Privileges Read(FieldMap service)
    {
        Field security = service["security_opt"], processes = service["pid"], ipc = service["ipc"];
        const string Advice = "run both programs in one container, or with host";
        bool isShared = OtherContainer.Refuse(processes, "processes", Advice) | OtherContainer.Refuse(ipc, "memory", Advice);
        Privileges privileges = new()
        {
            HasAll = service["privileged"].Flag() ?? false,
            HasHostProcesses = !isShared && processes.Choice(("host", true)) == true,
            HasHostIpc = !isShared && ipc.Choice(("host", true), ("private", false), ("shareable", false)) == true,
            Devices = [.. Devices(service["devices"]), .. Gpus(service["gpus"]), .. Reserved(service["deploy"])],
        };
        return security.Items().Aggregate(privileges, Secure);
    }

    private Privileges Secure(Privileges present, Field option)
    {
        if (option.Text() is not { } text) return present;
        if (text.Split('=', ':') is ["label", not "disable", ..])
        {
            option.Warn("this has no effect: containers have no SELinux labels");
            return present;
        }

        Result<Privileges> next = SecurityOptionSyntax.Apply(
            present, text, path => files.ReadText(option, path));
        if (next.IsOk) return next.Value;
        option.Error(next.Error!.Message);
        return present;
    }

    /// <summary>Each device is a path, or a map with source, target and permissions.</summary>
    private static IEnumerable<string> Devices(Field devices)
    {
        foreach (Field item in devices.Items())
        {
            string? text = item.IsMap ? null : item.Text();
            if (item.IsMap)
            {
                FieldMap map = item.Map();
                string source = map["source"].Text() ?? "";
                text = $"{source}:{map["target"].Text() ?? source}:{map["permissions"].Text() ?? "rwm"}";
                map.Done();
            }

            if (text is null) continue;
            if (DeviceSyntax.Validate(text) is { } wrong) item.Error(wrong.Message);
            else yield return text;
        }
    }

    private static IEnumerable<string> Gpus(Field gpus)
    {
        if (!gpus.IsPresent) return [];
        if (!gpus.IsList) return gpus.Choice(("all", true)) == true ? GpuSyntax.First(-1) : [];
        return gpus.Items().SelectMany(Request);
    }

    /// <summary>
    /// Reads <c>deploy.resources.reservations.devices</c>. Nothing is actually reserved: every container that asks for
    /// a device gets it.
    /// </summary>
    private static IEnumerable<string> Reserved(Field deploy) =>
        deploy.IsMap ? deploy.Map()["resources"].Map()["reservations"].Map()["devices"].Items().SelectMany(Request) : [];

    private static IEnumerable<string> Request(Field item)
    {
        FieldMap map = item.Map();
        Field capabilities = map["capabilities"], driver = map["driver"], count = map["count"], ids = map["device_ids"];
        map.Done(idle: new Dictionary<string, string>(StringComparer.Ordinal) { ["options"] = "devices are passed through unchanged" });
        if (driver.IsPresent && driver.Text() == "cdi") return ids.Texts();
        if ((driver.IsPresent && driver.Text() != "nvidia") || (capabilities.IsPresent && !capabilities.Texts().Contains("gpu")))
        {
            item.Error("only GPUs of the driver nvidia are known by kind: name others with driver: cdi and device_ids: [VENDOR/CLASS=NAME]");
            return [];
        }

        if (ids.IsPresent) return ids.Texts().Select(GpuSyntax.NameOf);
        return GpuSyntax.First(count.Text() is { } number && number != "all" ? count.Number(least: 1, most: 64) ?? 0 : -1);
    }
}
