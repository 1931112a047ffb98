namespace Cluster.UnitTests.Skipping;

/// <summary>
/// Tells a run of <c>deploy/test</c> from a plain <c>dotnet test</c>. All test projects compile the files of this
/// folder.
/// </summary>
public static class DeployTest
{
    public const string Variable = "CLUSTER_DEPLOY_TEST";

    /// <summary>The script provides every prerequisite, so a missing one must fail its test, not skip it.</summary>
    public static bool IsRunning => Environment.GetEnvironmentVariable(Variable) == "1";
}
