using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;

namespace Cluster.Import.Translation;

/// <summary>Turns the read-only bind mounts of small files into secrets of one stack.</summary>
/// <param name="stack">The name of the stack, or of a service outside any stack.</param>
/// <param name="files">The stack's secrets and configs, to which it adds.</param>
/// <param name="takenNames">The names of other secrets and configs.</param>
internal sealed class FileSecrets(
    string stack,
    bool isStack,
    List<TranslatedFile> files,
    IReadOnlyCollection<string> takenNames
)
{
    private const string SecretDirectory = "/run/secrets/";
    private const int ReadAndExecuteBits = 0b101_101_101;

    /// <summary>Leaves room for a number that makes the name unique.</summary>
    private const int MaxNameLength = TextRules.MaxObjectName - 5;

    public static bool IsInSecretDirectory(Mount mount) =>
        mount.Target.StartsWith(SecretDirectory, StringComparison.Ordinal);

    /// <param name="stack">Null if it belongs to no stack.</param>
    public static SecretSpec SpecOf(SecretKind kind, string name, string? stack) =>
        new()
        {
            Kind = kind,
            Name = name,
            Labels = stack is null ? Labels.Empty : Labels.Empty.With(StackRecord.Label, stack),
            Content = [],
        };

    /// <param name="nodeId">See <see cref="TranslatedFile"/>.</param>
    public SecretReference Store(Mount mount, HostFile file, string nodeId, Remarks remarks)
    {
        // A container does not show whether a file is confidential, and any user can read a config. A secret cannot be empty.
        SecretKind kind = file.Size > 0 ? SecretKind.Secret : SecretKind.Config;
        string name = NameOf(mount, nodeId);
        files.Add(new TranslatedFile(SpecOf(kind, name, isStack ? stack : null), isStack, mount.Source, nodeId));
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
    private string NameOf(Mount mount, string nodeId)
    {
        IEnumerable<char> allowed = $"{stack}_{mount.Target.Split('/')[^1]}".Select(static c =>
            char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'
        );
        string stem = string.Concat(allowed.Take(MaxNameLength)).TrimEnd('_', '.', '-');
        string name = stem;
        for (int number = 2; takenNames.Contains(name) || files.Exists(IsOtherOfThatName); number++)
        {
            name = $"{stem}_{number}";
        }

        return name;

        bool IsOtherOfThatName(TranslatedFile other) =>
            other.Spec.Name == name && (other.HostPath != mount.Source || other.NodeId != nodeId);
    }
}
