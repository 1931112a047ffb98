using Cluster.DockerFormat.Reading;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;

namespace Cluster.Import.Translation;

/// <summary>
/// Translates the mounts of a Compose service. Its secrets and configs are bind mounts of single files.
/// </summary>
internal sealed class ComposeMounts(
    string service,
    JsonObject[] containers,
    StackBuilder stack,
    DockerObjects docker,
    Remarks remarks
)
{
    private const string SecretDirectory = "/run/secrets/";
    private const int ReadAndExecuteBits = 0b101_101_101;

    /// <summary>Leaves room for a number that makes the name unique.</summary>
    private const int MaxNameLength = TextRules.MaxObjectName - 5;

    public ContainerSpec Apply(ContainerSpec container)
    {
        List<Mount> mounts = [];
        List<SecretReference> files = [];
        foreach (Mount mount in ActualMounts(container.Mounts))
        {
            if (mount.Type == MountType.Volume)
            {
                mounts.Add(VolumeOf(mount));
            }
            else if (FileToStore(mount) is { } file)
            {
                files.Add(Store(mount, file));
            }
            else
            {
                // On a node that lacks the path, a database must fail rather than start with an empty directory.
                mounts.Add(mount with { CreatesSource = false });
            }
        }

        return container with
        {
            Mounts = [.. mounts],
            Secrets = [.. files],
        };
    }

    /// <summary>
    /// Adds the names of anonymous volumes, and the mounts from the image and from <c>volumes_from</c>.
    /// </summary>
    private IEnumerable<Mount> ActualMounts(ValueList<Mount> requested)
    {
        List<Mount> mounts =
        [
            .. requested.Where(static mount => mount.Type is not (MountType.Bind or MountType.Volume)),
        ];
        foreach (
            JsonObject json in containers[0]
                .Objects("Mounts")
                .Where(static one => one.TextAt("Type") is "bind" or "volume")
        )
        {
            bool isBind = json.TextAt("Type") == "bind";
            string target = json.TextAt("Destination");
            Mount mount = requested.FirstOrDefault(one => VolumeTranslator.IsSamePath(one.Target, target))
                ?? new Mount
                {
                    Type = isBind ? MountType.Bind : MountType.Volume,
                    Target = target,
                    ReadOnly = !json.IsSet("RW"),
                };

            // Docker lists an image's volume even if a tmpfs covers it.
            if (mount.Type != MountType.Tmpfs)
            {
                mounts.Add(mount with { Source = json.TextAt(isBind ? "Source" : "Name") });
            }
        }

        return mounts.OrderBy(static mount => mount.Target, StringComparer.Ordinal);
    }

    private Mount VolumeOf(Mount mount) =>
        VolumeTranslator.IsAnonymous(mount.Source)
            ? stack.Volumes.AddAnonymous(service, mount, VolumeTranslator.MountedAt(mount.Target, containers), remarks)
            : stack.Volumes.AddNamed(
                service,
                mount with
                {
                    VolumeLabels = stack.Volumes.LabelsOf(mount.Source),
                },
                [mount.Source],
                remarks
            );

    /// <summary>
    /// Files outside the project, such as <c>/etc/localtime</c>, belong to the host and remain bind mounts.
    /// </summary>
    private HostFile? FileToStore(Mount mount)
    {
        if (mount is not { Type: MountType.Bind, ReadOnly: true })
        {
            return null;
        }

        string directory = containers[0].Label(ComposeLabels.Directory);
        bool isInProject = directory.Length > 0 && mount.Source.StartsWith(directory + "/", StringComparison.Ordinal);
        if (!isInProject && !IsInSecretDirectory(mount))
        {
            return null;
        }

        return docker.HostFiles.GetValueOrDefault(mount.Source) is { Size: <= SecretSpecValidator.MaxSecretBytes } file
            ? file
            : null;
    }

    private SecretReference Store(Mount mount, HostFile file)
    {
        // A container does not show whether a file is confidential, and any user can read a config. A secret cannot be empty.
        SecretKind kind = file.Size > 0 ? SecretKind.Secret : SecretKind.Config;
        string name = NameOf(mount);
        SecretSpec spec = new()
        {
            Kind = kind,
            Name = name,
            Labels = Labels.Empty.With(StackRecord.Label, stack.Name),
            Content = [],
        };
        stack.Files.Add(new TranslatedFile(spec, IsMember: true, mount.Source));
        remarks.Note(
            $"{mount.Source} becomes the {SecretReferenceSyntax.Name(kind)} {name}: later changes to the file have no effect"
        );

        string target =
            kind == SecretKind.Secret && IsInSecretDirectory(mount)
                ? mount.Target[SecretDirectory.Length..]
                : mount.Target;
        return new SecretReference(kind, name, default, target, file.Uid, file.Gid, file.Mode & ReadAndExecuteBits);
    }

    /// <summary>By default, the last part of the target is the secret's key in the Compose file.</summary>
    private string NameOf(Mount mount)
    {
        IEnumerable<char> allowed = $"{stack.Name}_{mount.Target.Split('/')[^1]}".Select(static c =>
            char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'
        );
        string stem = string.Concat(allowed.Take(MaxNameLength)).TrimEnd('_', '.', '-');
        string name = stem;
        for (
            int number = 2;
            stack.Files.Exists(other => other.Spec.Name == name && other.HostPath != mount.Source);
            number++
        )
        {
            name = $"{stem}_{number}";
        }

        return name;
    }

    private static bool IsInSecretDirectory(Mount mount) =>
        mount.Target.StartsWith(SecretDirectory, StringComparison.Ordinal);
}
