using Cluster.Model.Identities;

namespace Cluster.Model.Logs;

/// <summary>Selects logs by their source, without any record of the managers. By default it selects none.</summary>
public sealed record LogSelector
{
    /// <summary>The length of ids in the prefixes of log lines. A shorter text is taken for a name.</summary>
    private const int MinIdLength = 12;

    public IReadOnlySet<ServiceId> Services { get; init; } = new HashSet<ServiceId>();

    /// <summary>Names of services, or prefixes of the ids of services or tasks.</summary>
    public ValueList<string> Names { get; init; } = [];

    /// <summary>Selects a whole stack, or limits <see cref="Names"/> to it. Empty for none.</summary>
    public string Stack { get; init; } = "";

    /// <summary>Limits the reader to some stacks. Null if the reader may see everything.</summary>
    public AccessScope? Scope { get; init; }

    public bool IsEmpty => Services.Count == 0 && !SelectsByName;

    public bool SelectsByName => Names.Count > 0 || Stack.Length > 0;

    public bool Matches(LogSource source)
    {
        if (!Allows(source.Stack))
        {
            return false;
        }

        if (Services.Contains(source.ServiceId))
        {
            return true;
        }

        bool isInStack = Stack.Length == 0 || Stack == source.Stack;
        bool isNamed = Names.Count == 0 || Names.Any(name => IsNamed(source, name));
        return SelectsByName && isInStack && isNamed;
    }

    /// <summary>A service outside any stack is in no scope.</summary>
    public bool Allows(string stack) => Scope?.Covers(stack) ?? true;

    private static bool IsNamed(LogSource source, string name)
    {
        if (name == source.ServiceName)
        {
            return true;
        }

        return name.Length >= MinIdLength
            && (
                source.TaskId.ToString().StartsWith(name, StringComparison.Ordinal)
                || source.ServiceId.ToString().StartsWith(name, StringComparison.Ordinal)
            );
    }
}
