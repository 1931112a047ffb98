using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Traefik;

/// <summary>
/// Turns the files that a stopped Traefik would read from bind mounts into configs and secrets, which managers can read.
/// Only the bind mounts whose configuration could not be read stay, so that managers know that something is missing.
/// </summary>
/// <param name="service">A stopped Traefik.</param>
/// <param name="sources">The files of the machine that deploys.</param>
/// <param name="declared">The configs and secrets of the stack.</param>
/// <param name="parse">Reads a file by its path and content, with variables.</param>
public sealed partial class TraefikMounts(
    ServiceSpec service,
    MountSources sources,
    ValueList<SecretSpec> declared,
    Func<string, byte[], ValueList<string>, TraefikFile> parse
)
{
    /// <summary>Marks such a config or secret. Its value is the path in Traefik's container.</summary>
    public const string Label = "cluster.traefik.mount";

    private const int MaxEntries = 10_000;
    private const int MaxStem = 55;

    private readonly TraefikFileSystem _original = new(service.Container, lookup: null);
    private readonly SortedDictionary<string, SecretSpec> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<Mount, string> _unread = [];
    private int _entries;
    private bool _mayNeedAnyMount;

    public IEnumerable<SecretSpec> Files => _files.Values;

    /// <summary>Says for each bind mount that stays why it could not be read.</summary>
    public IEnumerable<string> Problems => _unread.Values.Order(StringComparer.Ordinal);

    /// <summary>The service with the files that were read, in place of its bind mounts.</summary>
    public ServiceSpec Service =>
        service with
        {
            Container = service.Container with
            {
                Mounts = [.. service.Container.Mounts.Where(Stays)],
                Secrets =
                [
                    .. service.Container.Secrets,
                    .. _files.Select(static file => ReferenceTo(file.Key, file.Value)),
                ],
            },
        };

    private IEnumerable<string> BindTargets =>
        service.Container.Mounts.Where(static one => one.Type == MountType.Bind).Select(TargetOf);

    /// <summary>Follows Traefik from its start script to the files that its configuration names.</summary>
    /// <param name="sites">Services whose labels may name files of users.</param>
    public void Read(IEnumerable<ServiceSpec> sites)
    {
        IEnumerable<string> programs = service
            .Container.Command.Concat(service.Container.Args)
            .Take(2)
            .TakeWhile(static word => !word.StartsWith('-') && !TraefikScript.IsTraefik(word));
        foreach (string script in programs.Append("/entrypoint.sh"))
        {
            Take(script);
        }

        _ = Current().Arguments!.PossibleFiles.FirstOrDefault(path => Take(path));
        TraefikArguments arguments = Current().Arguments!;

        // Managers may know more, as from an external config, and must then still see where their files are missing.
        _mayNeedAnyMount = arguments.HiddenSource is not null;
        if (arguments["providers.file.directory"] is { Length: > 0 } directory)
        {
            TakeDirectory(_original.Resolve(directory));
        }
        else if (arguments["providers.file.filename"] is { Length: > 0 } file)
        {
            Take(file);
        }

        TraefikFileProvider provider = Current().FileProvider;
        foreach (string path in provider.Certificates.SelectMany(static one => one.Paths))
        {
            TakeSecret(path, static text => text.Contains("-----BEGIN", StringComparison.Ordinal));
        }

        foreach (string path in PossibleUserFiles(provider, sites))
        {
            TakeSecret(path, TraefikCredentials.HasPasswordHash);
        }
    }

    private static SecretReference ReferenceTo(string path, SecretSpec file) =>
        new(file.Kind, file.Name, default, path, 0, 0, SecretReference.DefaultMode);

    /// <summary>A file that is mounted by itself may be for a site that is deployed later.</summary>
    private IEnumerable<string> PossibleUserFiles(TraefikFileProvider provider, IEnumerable<ServiceSpec> sites) =>
        sites
            .SelectMany(static site => new TraefikLabels[] { new(site.Labels), new(site.Container.Labels) })
            .SelectMany(static labels => labels["http.middlewares"].Values)
            .Concat(provider["http.middlewares"].Values)
            .Select(static middleware => middleware["basicauth.usersfile"])
            .OfType<string>()
            .Concat(BindTargets.Where(static path => UserFileName().IsMatch(path)));

    private bool Stays(Mount mount)
    {
        bool isCopied = _files.ContainsKey(TargetOf(mount));
        return mount.Type != MountType.Bind || _unread.ContainsKey(mount) || (_mayNeedAnyMount && !isCopied);
    }

    private TraefikInstance Current() => new(Service, isExtended: true, Find);

    private TraefikFile? Find(SecretReference reference, ValueList<string> variables) =>
        declared.Concat(Files).FirstOrDefault(file => file.Kind == reference.Kind && file.Name == reference.Name)
            is { } found
            ? parse(reference.Target, [.. found.Content], variables) with
            {
                IsFromMount = found.Labels.Get(Label) is not null,
            }
            : null;

    /// <summary>Returns whether Traefik has the file, or may have it.</summary>
    private bool Take(string given)
    {
        string path = _original.Resolve(given);
        if (_original.Has(path) || _files.ContainsKey(path))
        {
            return true;
        }

        if (FindBind(path) is not var (mount, source))
        {
            return _original.IsInMount(path);
        }

        Result<byte[]?> content = sources.Read(source);
        if (content is { IsOk: true, Value: { } bytes })
        {
            string text = Encoding.UTF8.GetString(bytes);
            Add(path, TraefikCredentials.MayBeIn(text) ? SecretKind.Secret : SecretKind.Config, bytes);
            return true;
        }

        // Only a directory that can be listed proves that Traefik finds no such file.
        int slash = source.LastIndexOf('/');
        bool isAbsent =
            content.IsOk
            && path != TargetOf(mount)
            && sources.List(source[..(slash + 1)]) is { IsOk: true, Value: { } names }
            && !names.Contains(source[(slash + 1)..], StringComparer.Ordinal);
        if (!isAbsent)
        {
            Keep(mount, source, content.Error);
        }

        return !isAbsent;
    }

    /// <summary>Managers notice by themselves if such a file is missing. Anybody's label can name one, so its content must fit.</summary>
    private void TakeSecret(string given, Func<string, bool> fits)
    {
        string path = _original.Resolve(given);
        if (_original.Has(path) || FindBind(path) is not var (_, source))
        {
            return;
        }

        if (sources.Read(source) is { IsOk: true, Value: { } bytes } && fits(Encoding.UTF8.GetString(bytes)))
        {
            Add(path, SecretKind.Secret, bytes);
        }
    }

    private void TakeDirectory(string directory)
    {
        Queue<string> open = new(
            BindTargets.Where(path => TraefikFileSystem.IsWithin(path, directory)).Append(directory)
        );
        while (open.TryDequeue(out string? path))
        {
            if (FindBind(path) is not var (mount, source))
            {
                continue;
            }

            Result<string[]?> listed = sources.List(source);
            if (listed is { IsOk: true, Value: { } names })
            {
                _entries += names.Length;
                if (_entries > MaxEntries)
                {
                    Keep(mount, source, ClusterError.Invalid($"the directory has more than {MaxEntries} entries"));
                    return;
                }

                foreach (
                    string name in names.Where(static name =>
                        name.EndsWith('/') || TraefikFile.FormatOf(name).Length > 0
                    )
                )
                {
                    open.Enqueue(_original.Resolve($"{path}/{name}"));
                }
            }
            else if (TraefikFile.FormatOf(path).Length > 0)
            {
                Take(path);
            }
            else if (!TraefikFileSystem.IsDataFile(path) && sources.Read(source) is not { IsOk: true, Value: not null })
            {
                Keep(mount, source, listed.Error);
            }
        }
    }

    private void Keep(Mount mount, string source, ClusterError? error) =>
        _unread.TryAdd(mount, $"{source} cannot be read: {error?.Message ?? "it does not exist on this machine"}");

    private void Add(string path, SecretKind kind, byte[] content)
    {
        string stem = string.Concat(
            $"{service.Name}_{path.Split('/')[^1]}"
                .Take(MaxStem)
                .Select(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_')
        );
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(service.Name + path)));
        _files[path] = new()
        {
            Kind = kind,
            Name = $"{stem}-{digest[..8]}",
            Labels = Labels
                .Empty.With(StackRecord.Label, service.Labels.Get(StackRecord.Label) ?? "")
                .With(Label, path),
            Content = [.. content],
        };
    }

    /// <summary>Returns the innermost mount with the path's place in its source, if that is a bind mount.</summary>
    private (Mount Mount, string Source)? FindBind(string path)
    {
        Mount? mount = service
            .Container.Mounts.Where(one => TraefikFileSystem.IsWithin(path, TargetOf(one)))
            .MaxBy(one => TargetOf(one).Length);
        return mount is { Type: MountType.Bind }
            ? (mount, mount.Source.TrimEnd('/') + path[TargetOf(mount).TrimEnd('/').Length..])
            : null;
    }

    private string TargetOf(Mount mount) => _original.Resolve("/" + mount.Target);

    [GeneratedRegex("pass|user|auth|cred", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UserFileName();
}
