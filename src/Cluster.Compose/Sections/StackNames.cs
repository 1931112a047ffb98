using Cluster.Model.Objects;

namespace Cluster.Compose.Sections;

/// <summary>Names and labels a stack's members as Docker does, so that two stacks can use the same file.</summary>
internal sealed class StackNames(string stack)
{
    /// <summary>The service label that holds the image as written in the file.</summary>
    public const string ImageLabel = "com.docker.stack.image";

    /// <summary>The network of services that name none.</summary>
    public const string DefaultNetwork = "default";

    public string Scoped(string name) => $"{stack}_{name}";

    /// <summary>The name of a built image that the file does not name, as in Compose.</summary>
    public string ImageOf(string service) => $"{stack}-{service}".ToLowerInvariant();

    public Labels Mark(Labels labels) => labels.With(StackRecord.Label, stack);
}
