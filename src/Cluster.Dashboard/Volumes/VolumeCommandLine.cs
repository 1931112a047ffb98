using Cluster.Model.Volumes;

namespace Cluster.Dashboard.Volumes;

/// <summary>
/// Turns a volume action of the page into a command line, so that restores have one implementation. The page chooses
/// only among these commands, and supplies only names, which can be neither flags nor paths.
/// </summary>
internal static class VolumeCommandLine
{
    /// <exception cref="PageError">The action is unknown, or a name is missing or invalid.</exception>
    public static string[] Of(JsonObject given)
    {
        string volume = Name(given, "volume");
        string[] node = Flag("--node", OptionalName(given, "node"));
        string? newVolume = OptionalName(given, "newVolume");
        string[] arguments = PageActions.Get(given, "action") switch
        {
            "remove" => ["rm", volume, "--node", Name(given, "node")],
            "create-snapshot" => ["snapshot", "create", volume, .. Argument(OptionalName(given, "snapshot")), .. node],
            "remove-snapshot" => ["snapshot", "rm", volume, Name(given, "snapshot"), .. node],
            "restore-snapshot" => ["restore", volume, Name(given, "snapshot"), .. Flag("--to", newVolume), .. node],
            "create-backup" => ["backup", "create", volume, .. node],
            "list-backups" => ["backup", "ls", volume, "--format", "json", .. node],
            "restore-backup" =>
            [
                "backup",
                "restore",
                volume,
                .. Argument(newVolume),
                "--backup",
                Name(given, "backup"),
                .. node,
            ],
            var other => throw new PageError($"unknown volume action '{other}': reload the page"),
        };
        return ["volume", .. arguments];
    }

    private static string[] Flag(string flag, string? value) => value is null ? [] : [flag, value];

    private static string[] Argument(string? value) => value is null ? [] : [value];

    private static string Name(JsonObject given, string field) => Checked(PageActions.Get(given, field));

    private static string? OptionalName(JsonObject given, string field) =>
        PageActions.TextOf(given, field) is { } name ? Checked(name) : null;

    private static string Checked(string name) =>
        VolumeValidator.IsName(name)
            ? name
            : throw new PageError(
                $"'{name}' is not a valid name: letters, digits, '_', '.' and '-', the first a letter or digit"
            );
}
