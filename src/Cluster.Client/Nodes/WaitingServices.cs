using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Grpc.Core;

namespace Cluster.Client.Nodes;

/// <summary>Reports the services that have data on a node, and therefore wait for it.</summary>
internal static class WaitingServices
{
    /// <param name="daemon">Any manager. One that does not support the call yet has no waiting services.</param>
    /// <param name="request">Names a node or a service.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<IReadOnlyList<VolumeClaim>> ListAsync(
        DaemonConnection daemon, ListVolumeClaimsRequest request, CancellationToken ct)
    {
        try
        {
            return [.. (await daemon.CallAsync(() => daemon.Control.ListVolumeClaimsAsync(request, daemon.Soon(ct)))).Claims];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return [];
        }
    }

    /// <summary>Says which volumes leave a drained node, and warns about the services whose volumes cannot.</summary>
    public static async Task WarnAsync(DaemonConnection daemon, CliContext context, string node, CancellationToken ct)
    {
        await context.Output.FlushAsync(ct);
        await daemon.WarnAsync((await NodeMemberCheck.AskAsync(daemon, node, keepsTasks: true, ct)).DrainWarnings);
        IReadOnlyList<VolumeClaim> claims = await ListAsync(daemon, new ListVolumeClaimsRequest { Node = node }, ct);
        IReadOnlyList<ManagedVolumeState> volumes = claims.Count == 0
            ? [] : await ListDecidedAsync(daemon, context, node, claims, ct);
        foreach (ManagedVolumeState state in volumes.Where(static state => state.Progress.Length > 0))
            await context.Error.WriteLineAsync($"volume {state.Volume.Name} {state.Progress}");
        claims = await ListAsync(daemon, new ListVolumeClaimsRequest { Node = node }, ct);
        claims = [.. claims.Where(
            claim => !volumes.Any(state => state.Volume.Name == claim.Volume && VolumeMoves.IsUnderWay(state.Volume)))];
        await TellAsync(context, claims, $"is on {node}: its tasks stop, and resume when {node} is active again");
    }

    /// <param name="context">Provides the output.</param>
    /// <param name="claims">A node's claims.</param>
    /// <param name="what">The rest of a sentence that begins with a service's data.</param>
    /// <param name="isRemoved">Whether the node is gone, so that its data may be lost.</param>
    public static async Task TellAsync(CliContext context, IReadOnlyList<VolumeClaim> claims, string what, bool isRemoved = false)
    {
        string[] waiting = [.. Describe(claims)];
        if (waiting.Length == 0) return;
        foreach (string data in waiting) await context.Error.WriteLineAsync($"{data} {what}");
        if (isRemoved) await context.Error.WriteLineAsync("'cluster volume backup restore VOLUME' restores a backup on another node");
        await context.Error.WriteLineAsync("'cluster service update --release-volumes SERVICE' starts them elsewhere without that data");
    }

    /// <summary>Names the data that services have used and no longer mount, or returns null.</summary>
    public static string? DescribeUnused(IReadOnlyList<VolumeClaim> claims)
    {
        VolumeClaim[] unused = [.. claims.Where(claim => !claims.Any(other => other.Volume == claim.Volume && other.IsServiceThere))];
        return unused.Length == 0 ? null : VolumesOf(unused);
    }

    /// <summary>Returns one text for each service that still exists.</summary>
    public static IEnumerable<string> Describe(IEnumerable<VolumeClaim> claims) => claims.Where(static claim => claim.IsServiceThere)
        .GroupBy(static claim => claim.Service, StringComparer.Ordinal)
        .Select(static service => $"data of service {service.Key} ({VolumesOf(service)})");

    /// <summary>The leader decides about the volumes a moment after the drain.</summary>
    private static async Task<IReadOnlyList<ManagedVolumeState>> ListDecidedAsync(
        DaemonConnection daemon, CliContext context, string node, IReadOnlyList<VolumeClaim> claims,
            CancellationToken ct)
    {
        const int Looks = 4;
        for (int look = 1; ; look++)
        {
            IReadOnlyList<ManagedVolumeState>? volumes = await VolumeMoves.ListAsync(daemon, new() { Node = node }, ct);
            if (volumes is null || look == Looks || volumes.Any(static state => state.Progress.Length > 0)
                || !claims.Any(static claim => claim.IsServiceThere)) return volumes ?? [];
            await Task.Delay(VolumeMoves.Period, context.Time, ct);
        }
    }

    private static string VolumesOf(IEnumerable<VolumeClaim> claims)
    {
        string[] names = [.. claims.Select(static claim => claim.Volume).Distinct()];
        if (names.Any(Model.Volumes.HostPaths.IsPath)) return string.Join(", ", names.Select(Model.Volumes.MountData.Describe));
        return $"{(names.Length == 1 ? "volume" : "volumes")} {string.Join(", ", names)}";
    }
}
