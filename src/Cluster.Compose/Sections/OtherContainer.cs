namespace Cluster.Compose.Sections;

/// <summary>
/// Handles <c>service:NAME</c> and <c>container:NAME</c>, with which Compose lets a container share another's
/// resources.
/// </summary>
internal static class OtherContainer
{
    /// <returns>Whether the value has this form, and was rejected.</returns>
    public static bool Refuse(Field field, string shared, string advice)
    {
        if (field.Text() is not { } text || text.Split(':')[0] is not ("service" or "container")) return false;
        field.Error($"'{text}' is not possible, as tasks may be on different nodes: a container shares its {shared} with no other; {advice}");
        return true;
    }
}
