using Cluster.Api.V1;
using Cluster.Client.Nodes;
using Cluster.Client.Ssh;

namespace Cluster.Setup.Maintenance;

/// <summary>A node to reboot, with the boot id that it has now.</summary>
internal sealed record RebootStep(Node Node, SshHost Host, string BootId);

/// <summary>Drains, reboots and restores one node after the other. Its progress is in <see cref="RebootMark"/>.</summary>
internal sealed class RollingReboot(
    CliContext context,
    ManagerPool managers,
    RestartGuard guard,
    MaintenanceLock maintenance,
    HealthBaseline baseline
)
{
    /// <summary>The rule <c>ufw limit</c> blocks a client that opens six connections within 30 s.</summary>
    private static readonly TimeSpan LoginPeriod = TimeSpan.FromSeconds(7);

    private static readonly TimeSpan RestoreTimeout = TimeSpan.FromSeconds(15);

    /// <summary>See <see cref="RebootMark.RunOf"/>.</summary>
    public required string Run { get; init; }

    public required bool Drains { get; init; }

    public required TimeSpan Timeout { get; init; }

    public async Task RunAsync(IReadOnlyList<RebootStep> steps, CancellationToken ct)
    {
        Dictionary<string, RebootStep> left = steps.ToDictionary(static step => step.Node.Id);
        await MarkAsync((await guard.ReadAsync(ct)).Nodes, left, ct);
        while (left.Count > 0)
        {
            // The leader may have changed. A node that an interrupted command has left unfinished comes first.
            ClusterState state = await guard.ReadAsync(ct);
            Node node = RestartRules
                .InOrder(left.Keys.Select(state.NodeWith))
                .OrderBy(node => node.Id != baseline.UnfinishedNode)
                .ThenBy(static node => RebootMark.Of(node.Spec)?.Former is null or NodeAvailability.Unspecified)
                .First();
            try
            {
                await RebootAsync(left[node.Id] with { Node = node }, ct);
            }
            catch (Exception e) when (ErrorText.Describe(e) is { } failure)
            {
                // Tasks on a node that fails its checks would lose requests.
                bool isRestored = e is not NodeCheckException && await TryRestoreAsync(node);
                string drained = isRestored || !Drains ? "" : ", which may still be drained";
                throw new CliException(
                    $"the reboot stopped at node {node.Spec.Name}{drained}: {failure}; run the same command again to resume"
                );
            }

            left.Remove(node.Id);
        }
    }

    /// <summary>Marks the nodes of this command, and releases those that another has left behind.</summary>
    private async Task MarkAsync(IReadOnlyList<Node> nodes, Dictionary<string, RebootStep> steps, CancellationToken ct)
    {
        foreach (Node node in nodes)
        {
            RebootMark? mark = RebootMark.Of(node.Spec);
            if (mark is not null && mark.Run != Run)
            {
                await context.Error.WriteLineAsync($"{node.Spec.Name}: giving up an earlier, unfinished reboot");
                await ChangeAsync(node, RebootMark.Remove, ct);
            }

            if (mark?.Run != Run && steps.TryGetValue(node.Id, out RebootStep? step))
            {
                await ChangeAsync(node, new RebootMark(Run, step.BootId).WriteTo, ct);
            }
        }
    }

    private async Task RebootAsync(RebootStep step, CancellationToken ct)
    {
        (Node node, SshHost host, _) = step;
        string formerBoot = RebootMark.Of(node.Spec)?.BootId ?? step.BootId;
        if (await ReadBootIdAsync(host, ct) == formerBoot)
        {
            await baseline.BeginAsync(node.Id, ct);
            await guard.WaitUntilSafeAsync(node.Id, keepsTasks: Drains, ct);
            if (Drains)
            {
                await DrainAsync(node, ct);
                await guard.WaitUntilSafeAsync(node.Id, keepsTasks: false, ct);
            }

            await maintenance.ConfirmAsync(ct);
            await RestartHostAsync(step with { BootId = formerBoot }, ct);
        }

        await guard.WaitUntilBackAsync(host, node, version: null, ct);
        await guard.WaitUntilCheckedAsync(node.Id, host, ct);
        await ChangeAsync(node, RebootMark.Restore, ct);
        await guard.WaitUntilHealthyAsync(host, node, baseline, ct);
        await baseline.ClearAsync(ct);
        await ChangeAsync(node, RebootMark.Remove, ct);
        await context.Output.WriteLineAsync($"{node.Spec.Name} has rebooted.");
    }

    private async Task DrainAsync(Node node, CancellationToken ct)
    {
        await context.Error.WriteLineAsync($"{node.Spec.Name}: draining");
        await ChangeAsync(node, RebootMark.Drain, ct);
        using CancellationTokenSource limit = new(Timeout, context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        try
        {
            await managers.CallAsync(async manager =>
            {
                await WaitingServices.WarnAsync(manager, context, node.Spec.Name, ending.Token);
                await new NodeDrain(context, manager).WaitAsync(node.Id, ending.Token);
                return true;
            });
        }
        catch (Exception e) when (limit.IsCancellationRequested && ErrorText.Describe(e) is not null)
        {
            throw new CliException($"the drain takes longer than {GoDuration.Format(Timeout)}: raise --timeout");
        }
    }

    private async Task RestartHostAsync(RebootStep step, CancellationToken ct)
    {
        (Node node, SshHost host, string formerBoot) = step;
        await context.Error.WriteLineAsync($"{node.Spec.Name}: rebooting");

        // Calls would wait for a host that is gone, and their logins would count towards its firewall's limit.
        bool isManager = managers.Remove(host.Daemon);
        try
        {
            ScriptResult result = await host.Shell.TryRunAsync("systemctl reboot", Privilege.Root, Stream.Null, ct);
            bool wasEnded = result.ExitCode > 128; // by a signal of the shutdown, or with the connection
            if (result.ExitCode != 0 && !wasEnded)
            {
                throw new CliException($"'systemctl reboot' failed: {result.Reason}");
            }

            await host.DisconnectAsync();
            await Task.Delay(LoginPeriod, context.Time, ct);
            await new Polling(context, Timeout) { Period = LoginPeriod }.UntilAsync(FindObstacleAsync, ct);
        }
        finally
        {
            if (isManager)
            {
                managers.Add(host.Daemon);
            }
        }

        async Task<string?> FindObstacleAsync()
        {
            if (await ReadBootIdAsync(host, ct) != formerBoot)
            {
                return null;
            }

            // The shared connection would not notice for a minute that the host has gone down.
            await host.DisconnectAsync();
            return $"{node.Spec.Name} has not gone down";
        }
    }

    private static async Task<string> ReadBootIdAsync(SshHost host, CancellationToken ct) =>
        (await host.Shell.RunAsync("reading the boot id", $"cat {HostFacts.BootIdFile}", Privilege.Login, ct)).Trim();

    /// <summary>A node that is down gets no tasks anyway, and is usable as soon as it returns.</summary>
    private async Task<bool> TryRestoreAsync(Node node)
    {
        using CancellationTokenSource limit = new(RestoreTimeout, context.Time);
        try
        {
            await ChangeAsync(node, RebootMark.Restore, limit.Token);
            return true;
        }
        catch (Exception e) when (ErrorText.Describe(e) is not null)
        {
            return false;
        }
    }

    private Task<bool> ChangeAsync(Node node, Action<NodeSpec> change, CancellationToken ct)
    {
        return managers.CallAsync(manager => NodeChange.ApplyAsync(manager, node.Id, Apply, ct));

        bool Apply(NodeSpec spec)
        {
            NodeSpec former = spec.Clone();
            change(spec);
            return !spec.Equals(former);
        }
    }
}
