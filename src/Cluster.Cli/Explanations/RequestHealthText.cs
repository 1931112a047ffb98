using Cluster.Model.Objects;

namespace Cluster.Cli.Explanations;

/// <summary>Says what the test requests of a routed service have found, which the states of its tasks do not show.</summary>
internal static class RequestHealthText
{
    /// <summary>Returns the lines of <c>explain</c>.</summary>
    public static IEnumerable<string> Explain(ServiceRecord service)
    {
        if (FirstResponseCheck.FailureOf(service) is { } failure)
        {
            yield return failure;
        }

        if (service.Update is { Warning.Length: > 0 } update)
        {
            yield return $"its last update completed with {update.Warning}";
        }
    }
}
