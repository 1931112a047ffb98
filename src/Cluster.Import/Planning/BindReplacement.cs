using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Import.Planning;

/// <summary>
/// Replaces the bind mounts of services that move to other machines: small read-only files by secrets, and the rest by
/// volumes. Mounts of one path, or of paths within each other, get one volume, so they keep sharing their files. Pure.
/// </summary>
internal sealed class BindReplacement
{
    /// <summary>Leaves room for a number that makes the name unique.</summary>
    private const int MaxVolumeName = 120;

    private readonly IReadOnlyList<TranslatedStack> _stacks;
    private readonly List<Use> _uses;
    private readonly HashSet<string> _fileNames;
    private readonly HashSet<string> _volumeNames;
    private readonly Dictionary<Use, TranslatedVolume> _volumes = [];

    public BindReplacement(IReadOnlyList<TranslatedStack> stacks, SourceState source, BindSources binds)
    {
        _stacks = stacks;
        _uses =
        [
            .. from stack in stacks
            from service in stack.Spec.Services
            from mount in service.Container.Mounts
            let originals = binds.ToCopy(service, mount)
            where originals.Length > 0
            select new Use(stack, service.Name, mount, originals),
        ];
        _fileNames =
        [
            .. source.Objects.Secrets.Concat(source.Objects.Configs).Select(static file => file.TextAt("Spec.Name")),
            .. stacks.SelectMany(static stack => stack.Files).Select(static file => file.Spec.Name),
        ];
        _volumeNames =
        [
            .. source.Volumes.Select(static volume => volume.Name),
            .. stacks
                .SelectMany(static stack => stack.Spec.Services)
                .SelectMany(static one => one.Container.Mounts)
                .Select(static one => one.Source),
        ];
    }

    /// <summary>Returns the stacks with their new mounts, secrets and volumes. Call it once.</summary>
    public TranslatedStack[] Apply()
    {
        Use[] ofVolumes = [.. _uses.Where(use => !FitsSecret(use))];
        ILookup<string, Use> byPath = ofVolumes.ToLookup(static use => use.Path);
        foreach (IGrouping<string, Use> sharing in ofVolumes.GroupBy(use => RootOf(use.Path, byPath)))
        {
            TranslatedVolume volume = VolumeOf(sharing.Key, [.. sharing]);
            foreach (Use use in sharing)
            {
                _volumes[use] = volume;
            }
        }

        return [.. _stacks.Select(Apply)];
    }

    /// <summary>Returns the outermost path that is mounted above a path on one of its nodes, or the path itself.</summary>
    private static string RootOf(string path, ILookup<string, Use> byPath)
    {
        string? outer = byPath
            .Where(other => other.Key != path && other.Any(use => byPath[path].Any(use.Covers)))
            .Select(static other => other.Key)
            .MinBy(static other => other.Length);
        return outer is null ? path : RootOf(outer, byPath);
    }

    /// <summary>The path is small and the same on all nodes, and no service can change it.</summary>
    private bool FitsSecret(Use use)
    {
        bool isOneSmallFile =
            use.Originals[0].Digest.Length > 0
            && use.Originals.DistinctBy(static path => (path.Digest, path.File)).Count() == 1;
        return isOneSmallFile && !_uses.Exists(other => !other.Mount.ReadOnly && other.Covers(use));
    }

    private TranslatedVolume VolumeOf(string root, Use[] uses)
    {
        TranslatedStack first = uses[0].Stack;
        string whole =
            first.Spec.Name
            + string.Concat(root.Select(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'));
        string stem = whole[..Math.Min(whole.Length, MaxVolumeName)];
        string name = stem;
        for (int number = 2; !_volumeNames.Add(name); number++)
        {
            name = $"{stem}_{number}";
        }

        Labels labels = Labels.Empty.With(ImportedBind.Label, "true");
        if (first.IsStack && uses.All(use => use.Stack.Spec.Name == first.Spec.Name))
        {
            labels = labels.With(StackRecord.Label, first.Spec.Name);
        }

        return new TranslatedVolume(root, name, labels, [.. uses.Select(static use => use.Service).Distinct()])
        {
            BindUses =
            [
                .. uses.SelectMany(static use => use.Originals.Select(path => new BindUse(use.Service, path.Node.Id)))
                    .Distinct(),
            ],
            IsFile = uses.Any(use => use.Path == root && !use.Originals[0].IsDirectory),
        };
    }

    private TranslatedStack Apply(TranslatedStack stack)
    {
        List<TranslatedFile> files = [];
        FileSecrets secrets = new(stack.Spec.Name, stack.IsStack, files, _fileNames);
        Remarks remarks = new(stack.Spec.Name);
        ServiceSpec[] services =
        [
            .. stack.Spec.Services.Select(service => Apply(service, secrets, remarks.About($"service {service.Name}"))),
        ];
        _fileNames.UnionWith(files.Select(static file => file.Spec.Name));
        IEnumerable<TranslatedVolume> volumes = _uses
            .Where(use => use.Stack.Spec.Name == stack.Spec.Name)
            .Select(use => _volumes.GetValueOrDefault(use))
            .OfType<TranslatedVolume>();
        return stack with
        {
            Spec = stack.Spec with { Services = [.. services] },
            Files = [.. stack.Files, .. files.Distinct()],
            Volumes = [.. stack.Volumes, .. volumes.Distinct()],
            Notes = [.. stack.Notes, .. remarks.Notes],
        };
    }

    private ServiceSpec Apply(ServiceSpec service, FileSecrets secrets, Remarks remarks)
    {
        List<Mount> mounts = [.. service.Container.Mounts];
        List<SecretReference> files = [.. service.Container.Secrets];
        foreach (Use use in _uses.Where(use => use.Service == service.Name))
        {
            if (_volumes.TryGetValue(use, out TranslatedVolume? volume))
            {
                mounts[mounts.IndexOf(use.Mount)] = MountOf(use, volume);
                string verb = use.Path == volume.Source ? "becomes" : "becomes part of";
                remarks.Note(
                    $"{use.Mount.Source} {verb} the volume {volume.Name}: later changes to the path have no effect"
                );
            }
            else
            {
                mounts.Remove(use.Mount);
                files.Add(secrets.Store(use.Mount, use.Originals[0].File!, use.Originals[0].Node.Id, remarks));
            }
        }

        return service with
        {
            Container = service.Container with { Mounts = [.. mounts], Secrets = [.. files] },
        };
    }

    private static Mount MountOf(Use use, TranslatedVolume volume) =>
        new()
        {
            Type = MountType.Volume,
            Source = volume.Name,
            Target = use.Mount.Target,
            ReadOnly = use.Mount.ReadOnly,
            VolumeLabels = volume.Labels,
            Subpath = volume.IsFile ? use.Path.Split('/')[^1] : use.Path[volume.Source.Length..].TrimStart('/'),

            // An empty directory hides the image's files, whereas an empty volume would get them.
            NoCopy = true,
        };

    /// <summary>A bind mount that is replaced, with its source on each node of its service.</summary>
    private sealed record Use(TranslatedStack Stack, string Service, Mount Mount, SourcePath[] Originals)
    {
        public string Path => Originals[0].RealPath;

        /// <summary>Whether this mount shows the other's files on some node.</summary>
        public bool Covers(Use other) =>
            HostPaths.Contains(Path, other.Path)
            && Originals.Any(own => other.Originals.Any(path => path.Node.Id == own.Node.Id));
    }
}
