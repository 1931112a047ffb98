using Cluster.Compose.Sections;
using Cluster.Model.Images;

namespace Cluster.Compose.Build;

/// <summary><c>build</c> of services: a directory, or a map. The caller of the reader builds the images.</summary>
internal sealed class BuildSection(SourceFiles files, SecretSection secrets, StackNames names, string fileName)
{
    private const string ServiceScheme = "service:";
    private const string OwnPlatform = "linux";
    private const string Elsewhere = "build the image with another program, and name it under image";
    private const string Cache = "the builder keeps its own build cache";
    private const string Attestations = "the builder writes no attestations";

    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["entitlements"] = Elsewhere,
        ["privileged"] = Elsewhere,
        ["ssh"] = "SSH agents are not forwarded: give the key as one of the build's secrets",
    };

    private static readonly Dictionary<string, string> Idle = new(StringComparer.Ordinal)
    {
        ["cache_from"] = Cache,
        ["cache_to"] = Cache,
        ["isolation"] = "it is for Windows containers",
        ["provenance"] = Attestations,
        ["sbom"] = Attestations,
        ["shm_size"] = "build steps have 64 MiB in /dev/shm",
        ["ulimits"] = "build steps have the default limits of containers",
    };

    private static readonly Dictionary<string, string> IdleOfSecrets = ((string[])["uid", "gid", "mode"])
        .ToDictionary(static key => key, static _ => "the Dockerfile's --mount sets that", StringComparer.Ordinal);

    private readonly Dictionary<string, ComposeBuild> _builds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ProblemList> _deferred = new(StringComparer.Ordinal);

    /// <summary>The contexts that name the image of another service, which may come later in the file.</summary>
    private readonly List<(string Service, string Name, string Other, Field Field)> _ofServices = [];

    /// <summary>Whether the value of an additional context is a path.</summary>
    public static bool IsDirectory(string context) =>
        !IsRemote(context) && !context.StartsWith(ServiceScheme, StringComparison.Ordinal);

    /// <summary>Whether a context is the address of a Git repository or of an archive.</summary>
    public static bool IsRemote(string context) => context.Contains("://", StringComparison.Ordinal)
        || context.StartsWith("git@", StringComparison.Ordinal)
        || context.StartsWith("github.com/", StringComparison.Ordinal);

    /// <returns>
    /// The service's image: the one that the file names, or else the name that Compose gives to a build.
    /// </returns>
    public string Read(string service, FieldMap keys)
    {
        Field build = keys["build"], image = keys["image"].UnlessEmpty();
        if (!build.IsPresent)
        {
            if (!image.IsPresent) keys.Field.Error("image is missing: a service needs one, or build");
            return image.Text() ?? "";
        }

        // A file for Swarm may describe a build for other programs. Its errors count only when the image is built here.
        ProblemList deferred = _deferred[names.Scoped(service)] = new(fileName);
        if (image.IsPresent) build = build.ReportingTo(deferred);
        string name = image.Text() ?? names.ImageOf(service);
        if (name.Contains('@', StringComparison.Ordinal))
            build.Error($"a built image cannot be named with a digest: {name}");
        _builds[names.Scoped(service)] = Read(build, names.Scoped(service), name, keys["platform"].UnlessEmpty().Text()) with
        {
            IsNamed = image.IsPresent,
            IsAlwaysBuilt = keys["pull_policy"].Text() == "build",
        };
        return name;
    }

    /// <summary>Dependencies come first, because a Dockerfile may begin with the image of another service.</summary>
    public List<ComposeBuild> InOrder(IReadOnlyList<ServiceSpec> services)
    {
        Dictionary<string, ServiceSpec> open =
            services.ToDictionary(static service => service.Name, StringComparer.Ordinal);
        List<ComposeBuild> ordered = [];
        foreach (ServiceSpec service in services) Add(service.Name);
        return [.. ordered.Select(WithSharedPlatforms)];

        void Add(string name)
        {
            if (!open.Remove(name, out ServiceSpec? service)) return;
            foreach (ServiceDependency dependency in service.DependsOn) Add(dependency.Service);
            if (!_builds.TryGetValue(name, out ComposeBuild? build)) return;
            foreach ((_, string context, string other, Field field) in _ofServices.Where(use => use.Service == name))
            {
                Add(names.Scoped(other));
                if (ordered.Find(known => known.Service == names.Scoped(other)) is { } first)
                    build = build with { Contexts = [.. build.Contexts, new(context, first.Image, IsImage: true)] };
                else field.Error($"'{other}' must be a service with build, which does not need this one first");
            }

            ordered.Add(build with { Errors = _deferred[name].Errors, Warnings = _deferred[name].Warnings });
        }
    }

    private ComposeBuild Read(Field build, string service, string image, string? platform)
    {
        FieldMap map = build.IsMap ? build.Map() : new FieldMap(build, []);
        Field dockerfile = map["dockerfile"].UnlessEmpty(), inline = map["dockerfile_inline"];
        if (dockerfile.IsPresent && inline.IsPresent)
            inline.Error("a build has either dockerfile or dockerfile_inline");
        string context = ContextOf(build.IsMap ? map["context"] : build);
        ComposeBuild result = new()
        {
            Service = service,
            Image = image,
            Context = context,
            Dockerfile = Path.Combine(context, dockerfile.Text() ?? "Dockerfile"),
            InlineDockerfile = inline.Text(),
            Arguments = Arguments(map["args"]),
            Labels = map["labels"].Pairs(),
            Tags = map["tags"].Texts(),
            Target = map["target"].Text() ?? "",
            Platforms = platform is null or OwnPlatform ? [] : [platform],
            ListedPlatforms = [.. ListedPlatforms(map["platforms"])],
            NoCache = map["no_cache"].Flag() ?? false,
            Pull = map["pull"].Flag() ?? false,
            Network = map["network"].Choice(
                ("default", NetworkMode.Bridge), ("host", NetworkMode.Host), ("none", NetworkMode.None))
                    ?? NetworkMode.Bridge,
            Hosts = ContainerSection.Hosts(map["extra_hosts"]),
            Secrets = [.. map["secrets"].Items().Select(SecretOf).OfType<ComposeBuildSecret>()],
            Contexts = [.. Contexts(map["additional_contexts"], service)],
        };
        map.Done(Refused, Idle);
        return result;
    }

    /// <summary>The list may also be meant for other programs, which build for Windows.</summary>
    private static IEnumerable<string> ListedPlatforms(Field field)
    {
        BuildPlatform unknown = new(""); // stands for the manager's
        foreach (Field item in field.Items())
        {
            if (item.Text() is not { } text) continue;
            if (BuildPlatform.Parse(text, unknown).Error is { } error) item.Warn($"ignored: {error.Message}");
            else yield return text;
        }
    }

    /// <summary>Services that name the same image share one build, which must suit them all.</summary>
    private ComposeBuild WithSharedPlatforms(ComposeBuild build)
    {
        ComposeBuild[] all = [.. _builds.Values.Where(other => other.Image == build.Image)];
        if (all.All(NamesNone)) return build;
        return build with
        {
            Platforms = Sorted(all.SelectMany(static one => NamesNone(one) ? [OwnPlatform] : one.Platforms)),
            ListedPlatforms = Sorted(all.SelectMany(static one => one.ListedPlatforms)),
        };

        static bool NamesNone(ComposeBuild one) => one is { Platforms: [], ListedPlatforms: [] };
        static ValueList<string> Sorted(IEnumerable<string> names) => names.Distinct().Order(StringComparer.Ordinal).ToValueList();
    }

    private ComposeBuildSecret? SecretOf(Field item)
    {
        Field source = item;
        string? id = null;
        if (item.IsMap)
        {
            FieldMap map = item.Map();
            (source, id) = (map["source"], map["target"].UnlessEmpty().Text());
            map.Done(idle: IdleOfSecrets);
            if (!source.IsPresent) item.Error("source is missing: name a top-level declaration");
        }

        if (source.Text() is not { } key || secrets.Secrets.Use(source, key) is not { } declared) return null;
        SecretSpec? own =
            secrets.Specs.FirstOrDefault(spec => spec.Kind == SecretKind.Secret && spec.Name == declared.Name);
        if (own is { IsEncrypted: false }) return new ComposeBuildSecret(id ?? key, own.Content);
        source.Error(own is null
            ? $"the cluster never reveals the external secret {key}: declare it with file or environment"
            : $"the cluster never reveals the encrypted secret {key}, so a build cannot use it");
        return null;
    }

    private IEnumerable<ComposeBuildContext> Contexts(Field field, string service)
    {
        const string Image = ComposeBuildContext.ImageScheme;
        Dictionary<string, Field> places = field.IsMap ? field.Named().ToDictionary(StringComparer.Ordinal) : [];
        foreach ((string name, string source) in field.Pairs().Items)
        {
            Field place = places.TryGetValue(name, out Field? own) ? own : field;
            if (source.StartsWith(Image, StringComparison.Ordinal))
                yield return new(name, source[Image.Length..], IsImage: true);
            else if (source.StartsWith(ServiceScheme, StringComparison.Ordinal))
                _ofServices.Add((service, name, source[ServiceScheme.Length..], place));
            else if (source.Length > 0 && IsDirectory(source))
                yield return new(name, files.Resolve(place, source), IsImage: false);
            else place.Error($"the context {name} must be a directory, {Image}IMAGE or {ServiceScheme}NAME");
        }
    }

    private string ContextOf(Field field)
    {
        string context = field.UnlessEmpty().Text() ?? ".";
        if (IsRemote(context))
            field.Error($"'{context}' is not a local directory: clone it, and name the directory");
        return Path.TrimEndingDirectorySeparator(files.Resolve(field, context));
    }

    /// <summary>
    /// A name without a value takes the caller's variable. Without that, the Dockerfile's default counts.
    /// </summary>
    private static Labels Arguments(Field arguments) => Labels.From(
        from argument in EnvironmentSection.Variables(arguments)
        where argument.Value is not null
        select KeyValuePair.Create(argument.Key, argument.Value!));
}
