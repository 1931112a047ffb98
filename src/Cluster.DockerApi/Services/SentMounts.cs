using Cluster.Model.Specs;

namespace Cluster.DockerApi.Services;

/// <summary>
/// The part of <see cref="SentForm"/> for the mounts of services and containers: which groups of options the client gave,
/// and whether it named their defaults.
/// </summary>
internal static class SentMounts
{
    private const string VolumeOptions = "VolumeOptions";
    private const string TmpfsOptions = "TmpfsOptions";

    /// <summary>The note for a group with a volume's driver or a tmpfs's mode. Other groups have an empty one.</summary>
    private const string Complete = "complete";

    /// <summary>1777 in octal.</summary>
    private const int DefaultTmpfsMode = 0x3FF;

    private static readonly string[] Groups = ["BindOptions", VolumeOptions, TmpfsOptions];

    /// <param name="holder">The request's object that has the field <c>Mounts</c>.</param>
    /// <param name="notes">Receives the notes.</param>
    public static void Note(JsonFields holder, Dictionary<string, string> notes)
    {
        foreach (JsonFields mount in holder.Objects("Mounts"))
        {
            foreach (string group in Groups.Where(mount.Has))
            {
                JsonFields options = mount.Object(group);
                bool isComplete = group switch
                {
                    VolumeOptions => options.Object("DriverConfig").Text("Name").Length > 0,
                    TmpfsOptions => options.Number("Mode") > 0,
                    _ => false,
                };
                notes[$"{group} {mount.Text("Target")}"] = isComplete ? Complete : "";
            }
        }
    }

    /// <param name="holder">The response's object that has the field <c>Mounts</c>.</param>
    /// <param name="notes">The notes from <see cref="Note"/>.</param>
    public static void Apply(JsonNode? holder, Labels notes)
    {
        foreach (JsonObject mount in holder.Objects("Mounts"))
        {
            string own = $"{mount["Type"]}Options";
            string? group = Array.Find(Groups, name => name.Equals(own, StringComparison.OrdinalIgnoreCase));
            if (group is null || notes.Get($"{group} {mount["Target"]}") is not { } note)
            {
                continue;
            }

            mount[group] ??= new JsonObject();
            JsonObject options = mount[group]!.AsObject();
            if (group == VolumeOptions && note == Complete)
            {
                options["DriverConfig"] ??= new JsonObject { ["Name"] = "local" };
            }
            else if (group == VolumeOptions)
            {
                options["DriverConfig"]?.AsObject().Remove("Name");
            }
            else if (note != Complete && (int?)options["Mode"] == DefaultTmpfsMode)
            {
                options.Remove("Mode");
            }
        }
    }
}
