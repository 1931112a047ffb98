namespace Cluster.Compose.Sections;

/// <summary>
/// Selects a file's active services: those without <c>profiles</c>, and those with a profile that the caller names.
/// </summary>
internal sealed class ActiveProfiles(ComposeInput input, Func<string, string?> variables)
{
    private const string Variable = "COMPOSE_PROFILES", All = "*";

    private readonly HashSet<string> _active =
        input.Profiles.Concat((variables(Variable) ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            .ToHashSet(StringComparer.Ordinal);

    /// <summary>Returns a file's active services.</summary>
    public (string Name, Field Value)[] Of(Field services) => [.. services.Named().Where(service => Allow(service.Value))];

    private bool Allow(Field service)
    {
        if (!service.IsMap) return true;
        ValueList<string> profiles = service.Map()["profiles"].Texts();
        return profiles.IsEmpty || _active.Contains(All) || profiles.Any(_active.Contains);
    }
}
