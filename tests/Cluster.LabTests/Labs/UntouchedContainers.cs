namespace Cluster.LabTests.Labs;

/// <summary>The containers that run before a test disturbs their cluster, none of which may notice.</summary>
internal sealed class UntouchedContainers
{
    /// <summary>For a containerd that is busy, and does not know for a moment how a container is.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly Lab _lab;
    private readonly IReadOnlyList<ContainerRow> _containers;

    private UntouchedContainers(Lab lab, IReadOnlyList<ContainerRow> containers) => (_lab, _containers) = (lab, containers);

    public static async Task<UntouchedContainers> ListAsync(Lab lab, IReadOnlyList<string> hosts, CancellationToken ct) =>
        new(lab, [.. (await lab.ContainersAsync(ct)).Where(container => hosts.Contains(container.Host))]);

    /// <summary>As the same processes: what was started again is not what ran before.</summary>
    public async Task StillRunAsync(CancellationToken ct) =>
        await Eventually.HoldsAsync("every container still runs", Timeout, async token =>
        {
            IReadOnlyList<ContainerRow> now = await _lab.ContainersAsync(token);
            List<ContainerRow> lost = [.. _containers.Except(now)];
            if (lost.Count == 0)
            {
                return null;
            }

            string[] list = ["node", "ps", .. _lab.Hosts, "--no-trunc"];
            CommandResult tasks = await _lab.ClusterAsync(list, token);
            return $"lost:\n{string.Join('\n', lost)}\nthere are:\n{string.Join('\n', now)}\n{tasks.Output}{tasks.Errors}";
        }, ct);
}
