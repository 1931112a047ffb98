namespace Cluster.Compose.Yaml;

/// <summary>The text is not valid YAML, so reading cannot continue.</summary>
internal sealed class YamlFormatException(Position position, string message) : Exception(message)
{
    public Position Position { get; } = position;
}
