namespace Cluster.Traefik;

/// <summary>The files in a Traefik container. Managers can read configs and secrets, but no mount and no image.</summary>
internal sealed class TraefikFileSystem(ContainerSpec container, TraefikFileLookup? lookup)
{
    /// <summary>A mount with such a name is taken for a file, so no configuration lies below it.</summary>
    private static readonly string[] DataExtensions = ["crt", "htpasswd", "json", "key", "log", "pem", "sock"];

    /// <summary>The official image has no configuration file.</summary>
    public bool HasOfficialImage => new TraefikImage(container.Image) is { IsOfficial: true, IsNamedTraefik: true };

    /// <summary>The users and other credentials that were read from secrets.</summary>
    public List<string> SecretValues { get; } = [];

    private IEnumerable<SecretReference> References => container.Secrets.Where(static file => !file.IsVariable);

    private IEnumerable<string> MountPoints => container.Mounts.Select(static mount => Combine("/", mount.Target));

    public bool Has(string path) => ReferenceAt(path) is not null;

    public bool IsSecret(string path) => ReferenceAt(path)?.Kind == SecretKind.Secret;

    /// <summary>Returns the name of the secret at a path, or null.</summary>
    public string? SecretAt(string path) => IsSecret(path) ? ReferenceAt(path)!.Name : null;

    public static bool IsDataFile(string path) => DataExtensions.Contains(path.Split('.')[^1]);

    public bool IsInMount(string path) => MountPoints.Any(mount => IsWithin(Resolve(path), mount));

    /// <summary>Returns a mount that may add configuration files to the directory.</summary>
    public string? FindMountIn(string directory) =>
        MountPoints.FirstOrDefault(mount => IsWithin(mount, Resolve(directory)) && !IsDataFile(mount));

    /// <summary>Returns the YAML and TOML files below a directory, in the order in which Traefik reads them.</summary>
    public IEnumerable<string> List(string directory) =>
        References
            .Select(PathOf)
            .Where(path => IsWithin(path, Resolve(directory)) && TraefikFile.FormatOf(path).Length > 0)
            .OrderBy(static path => path.Replace('/', '\0'), StringComparer.Ordinal);

    public TraefikFile Read(string path, bool isTemplate = false)
    {
        ValueList<string> variables = isTemplate ? container.Env : [];
        TraefikFile? file = ReferenceAt(path) is { } reference ? lookup?.Invoke(reference, variables) : null;
        return file
            ?? new("")
            {
                Problem = IsInMount(path)
                    ? "it is in a volume, or in a bind mount that was not copied"
                    : "it is not a config of the service",
            };
    }

    public TraefikFile ReadSettings(string path, bool isTemplate = false) =>
        TraefikFile.FormatOf(path).Length > 0
            ? Read(path, isTemplate)
            : new("") { Problem = "its name does not end in .yml, .yaml or .toml" };

    /// <summary>Reads an htpasswd file. Errors quote nothing, because a label can name any secret of Traefik.</summary>
    public Result<ValueList<string>> ReadUsers(string path)
    {
        TraefikFile file = Read(path);
        if (file.Problem is not null)
        {
            return ClusterError.Invalid($"Traefik's file {path} cannot be read: {file.Problem}");
        }

        ValueList<string> users =
        [
            .. file.Text.Split('\n', StringSplitOptions.TrimEntries).Where(static line => line is [not '#', ..]),
        ];
        if (users.IsEmpty || RouteValidator.Lists(new() { Users = users }) is not null)
        {
            return ClusterError.Invalid(
                $"{path} must have 1 to {RouteValidator.MaxItems} lines USER:HASH, with bcrypt, apr1 or SHA-1"
            );
        }

        if (IsSecret(path))
        {
            SecretValues.AddRange(users);
        }

        return users;
    }

    public string Resolve(string path) => Combine(container.WorkingDirectory ?? "/", path);

    private SecretReference? ReferenceAt(string path) =>
        References.FirstOrDefault(file => PathOf(file) == Resolve(path));

    private static string PathOf(SecretReference file) =>
        Combine(file.Kind == SecretKind.Secret ? "/run/secrets" : "/", file.Target);

    public static bool IsWithin(string path, string directory) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);

    private static string Combine(string directory, string path)
    {
        Stack<string> names = [];
        foreach (string name in (path.StartsWith('/') ? path : $"{directory}/{path}").Split('/'))
        {
            if (name == "..")
            {
                names.TryPop(out _);
            }
            else if (name is not ("" or "."))
            {
                names.Push(name);
            }
        }

        // The image links /var/run to /run.
        string full = "/" + string.Join('/', names.Reverse());
        return IsWithin(full, "/var/run") ? full["/var".Length..] : full;
    }
}
