using System.Text;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.SystemCalls;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads a container's access to its node from Docker's Privileges.</summary>
internal static class PrivilegeReader
{
    private const string Default = "default", Unconfined = "unconfined", Custom = "custom", Disabled = "disabled";

    public static Privileges Read(JsonFields json)
    {
        JsonFields seccomp = json.Object("Seccomp"), appArmor = json.Object("AppArmor");
        seccomp.Only("Mode", Default, Unconfined, Custom);
        appArmor.Only("Mode", Default, Disabled);
        json.Only("PidMode", "host");
        json.Only("IpcMode", "host");
        foreach (string part in (string[])["User", "Role", "Type", "Level"]) // Disable holds anyway
            json.Object("SELinuxContext").Refuse(part, "containers have no SELinux labels");
        string profile = json.Text("AppArmorProfile");
        return new Privileges
        {
            HasAll = json.Flag("All"),
            NoNewPrivileges = json.Flag("NoNewPrivileges"),
            IsUnconfined = Is(seccomp, Unconfined),
            SeccompProfile = ProfileOf(seccomp),
            AppArmorProfile = Is(appArmor, Disabled) ? Privileges.NoAppArmorProfile : profile,
            HasHostProcesses = json.Text("PidMode").Length > 0,
            HasHostIpc = json.Text("IpcMode").Length > 0,
            Devices = json.Texts("Devices"),
        };
    }

    private static bool Is(JsonFields json, string mode) => json.Text("Mode").Equals(mode, StringComparison.OrdinalIgnoreCase);

    private static string ProfileOf(JsonFields seccomp)
    {
        string text = seccomp.Text("Profile");
        if (Is(seccomp, Custom) != text.Length > 0) throw seccomp.Wrong("Profile", $"a profile with Mode {Custom}, and with that alone,");
        byte[] profile = new byte[text.Length];
        if (!Convert.TryFromBase64String(text, profile, out int length)) throw seccomp.Wrong("Profile", "JSON in base64");
        if (length == 0) return "";
        Result<string> compact = SeccompProfileReader.Compact(Encoding.UTF8.GetString(profile, 0, length));
        return compact.IsOk ? compact.Value : throw ApiException.Invalid($"{seccomp.PathOf("Profile")}: {compact.Error!.Message}");
    }
}
