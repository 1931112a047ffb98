namespace Cluster.Setup.Maintenance;

/// <summary>A node that was restarted fails the checks of <c>cluster doctor</c>.</summary>
internal sealed class NodeCheckException(IReadOnlyList<string> failures)
    : CliException(
        $"'cluster doctor' fails ({HealthBaseline.AcceptFlag} continues anyway): {string.Join("; ", failures)}"
    );
