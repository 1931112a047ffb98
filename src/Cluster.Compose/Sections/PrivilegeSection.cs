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
            Devices = [.. Devices(service["devices"])],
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
}
