using System.Text.Json.Serialization;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Google.Protobuf;

namespace Cluster.Import.Progress;

/// <summary>A phase is stored before anything happens that belongs to it.</summary>
internal enum ImportPhase
{
    /// <summary>The old services are untouched, so a resume plans again.</summary>
    Preparing,

    /// <summary>The old services may be down. The source still has the current data.</summary>
    Stopping,

    /// <summary>The new services may have written, so nothing may be copied any more.</summary>
    Starting,
    Imported,
    Undoing,
}

/// <summary>The progress of stacks that move together, with all that a resume or an undo needs. It has no secrets.</summary>
/// <param name="Successors">The names of the new nodes, by the id of the old one.</param>
internal sealed record ImportRecord(
    string ClusterId,
    IReadOnlyList<string> Stacks,
    IReadOnlyList<string> Services,
    IReadOnlyDictionary<string, string> Successors
)
{
    public ImportPhase Phase { get; init; }

    public IReadOnlyList<ImportedVolume> Volumes { get; init; } = [];

    // The journals of release 3f94be66 lack these two, and the deserializer then sets them to null.
    public IReadOnlyList<ImportedFile> Files
    {
        get => field ?? [];
        init;
    }

    public IReadOnlyList<RequiredPath> RequiredPaths
    {
        get => field ?? [];
        init;
    }

    /// <summary>See <see cref="ResumeRules.FactsOf"/>.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    public IReadOnlyList<OldService> SwarmServices { get; init; } = [];

    public IReadOnlyList<OldContainer> Containers { get; init; } = [];

    public IReadOnlyList<Deployment> Deployments { get; init; } = [];

    /// <summary>Null as long as the new services cannot have run.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    [JsonIgnore]
    public string Name => string.Join(", ", Stacks);
}

/// <summary>A directory on a node of the source, and the volume on a node of the cluster that gets its files.</summary>
internal sealed record ImportedVolume(
    string SourceNodeId,
    string Directory,
    string Node,
    string Name,
    IReadOnlyDictionary<string, string> Labels
)
{
    /// <summary>The name of the only file that is copied, or null for the whole directory.</summary>
    public string? File { get; init; }

    [JsonIgnore]
    public string Path => File is null ? Directory : $"{Directory.TrimEnd('/')}/{File}";

    /// <summary>Tells later changes from those of the final copy.</summary>
    public long Mark { get; init; }

    public override string ToString() => $"volume {Name} on {Node}";
}

/// <summary>A secret or config that replaces a bind mount. Only a running task shows which node has the file.</summary>
internal sealed record ImportedFile(string Stack, SecretKind Kind, string Name, string SourceNodeId, string Path)
{
    public static IEnumerable<ImportedFile> Of(TranslatedStack stack) =>
        stack
            .Files.Where(static file => file.NodeId.Length > 0)
            .Select(file => new ImportedFile(
                stack.Spec.Name,
                file.Spec.Kind,
                file.Spec.Name,
                file.NodeId,
                file.HostPath
            ));

    public TranslatedFile Translate(bool isStack) =>
        new(FileSecrets.SpecOf(Kind, Name, isStack ? Stack : null), isStack, Path, SourceNodeId);
}

/// <summary>The source of a bind mount that is not copied, and a node of the cluster that must have it.</summary>
internal sealed record RequiredPath(string Service, string Node, string Path);

/// <summary>The new services of a stack, or one outside any stack.</summary>
/// <param name="Message">A StackSpec of the API, without networks, secrets and configs.</param>
internal sealed record Deployment(bool IsStack, byte[] Message)
{
    public static Deployment Of(bool isStack, StackSpec spec) =>
        new(isStack, (spec with { Networks = [], Secrets = [] }).ToProto().ToByteArray());

    public StackSpec ToSpec() => Api.V1.StackSpec.Parser.ParseFrom(Message).ToModel();
}

internal sealed record JournalFile(string Format, IReadOnlyList<ImportRecord> Imports);

[JsonSourceGenerationOptions(
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(JournalFile))]
internal sealed partial class JournalJson : JsonSerializerContext;
