using Cluster.Client.Stacks;
using Cluster.Model.Objects;
using Grpc.Core;
using UpdateState = Cluster.Model.States.UpdateState;

namespace Cluster.Cli.Explanations;

/// <summary>Explains why a service's update is paused, and which commands help.</summary>
internal static class PausedUpdate
{
    /// <summary>Returns nothing unless the update is paused.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(DaemonConnection daemon, ServiceRecord service, CancellationToken ct)
    {
        if (service.Update is not { IsPaused: true } update) return [];
        string name = service.Spec.Name;
        bool isGated = service.Gate is { HasFailed: true };
        List<string> lines = [isGated ? "its update has paused" : $"its update has {update.Message}"];
        if (update.State == UpdateState.Paused) lines.Add($"  'cluster service rollback {name}' rolls it back");
        if (await FindStackAsync(daemon, service, ct) is { } stack) lines.Add($"  'cluster stack rollback {stack}' rolls back the whole deployment");
        if (!isGated) lines.Add($"  'cluster service update {(update.IsPausedOnRequest ? "--resume " : "")}{name}' resumes it");
        return lines;
    }

    /// <summary>
    /// Returns the stack whose last deployment changed the service and can be rolled back. Null if the service was
    /// changed on its own.
    /// </summary>
    private static async Task<string?> FindStackAsync(DaemonConnection daemon, ServiceRecord service, CancellationToken ct)
    {
        if (service.Spec.Labels.Get(StackRecord.Label) is not { } name) return null;
        try
        {
            StackRecord stack = (await daemon.GetStackAsync(name, ct)).ToModel();
            return stack.Revision.Number > 1 && stack.Revision.At == service.Revision.At ? name : null;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }
}
