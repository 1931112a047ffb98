using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Client.Nodes;
using Cluster.Client.Ssh;
using Cluster.Model;

namespace Cluster.Setup;

/// <summary>
/// <c>node init</c> with SSH addresses. It keeps no state: a repeated run asks the hosts how far the last one came.
/// </summary>
/// <param name="context">Shows the progress, and locates the contexts.</param>
/// <param name="options">The hosts and their flags.</param>
/// <param name="request">The cluster's settings. The first host's name and addresses are filled in.</param>
internal sealed class ClusterSetup(CliContext context, SetupOptions options, InitRequest request)
{
    private readonly ContextStore _contexts = new(context.Environment);
    private readonly HostProblems _problems = new(context);
    private readonly ManagerPool _managers = new();

    /// <summary>The first hosts become managers.</summary>
    public required int ManagerCount { get; init; }

    /// <summary>Null means the name of the first node.</summary>
    public required string? ContextName { get; init; }

    public async Task RunAsync(CancellationToken ct)
    {
        await using SshHosts ssh = new(context, options.Sudo);
        HostChecks checks = new(context, ssh, options, _problems);
        IReadOnlyList<NewHost> hosts = await checks.InspectAsync(ct);
        NewHost first = hosts[0];
        string name = ContextName ?? first.Name;
        List<Node> nodes = await CheckMembersAsync(hosts, name, ct);
        await _problems.ThrowIfAnyAsync(HostChecks.Unchanged);
        CheckContext(name, first);
        _problems.AddRange(SetupRules.FindConflicts(hosts, nodes));
        ClusterSpec spec = first.IsMember ? await KeepSettingsAsync(ct) : request.Spec;
        CheckVersions(hosts, spec);
        await _problems.ThrowIfAnyAsync(HostChecks.Unchanged);
        await checks.ChooseAddressesAsync(hosts, first.IsMember ? [first.Ssh] : [], nodes, ct);
        await _problems.ThrowIfAnyAsync(HostChecks.Unchanged);

        await new HostPreparation(context, options, SetupRules.DataPathPortOf(spec)).RunAsync(hosts, ct);
        await InitAsync(first, ct);
        NodeEnrolment enrolment = new(context, _managers);
        SshContext saved = _contexts.FindSsh(name) ?? new SshContext(first.Status!.ClusterId, []);
        foreach ((int index, NewHost host) in hosts.Index())
        {
            NodeRole role = index < ManagerCount ? NodeRole.Manager : NodeRole.Worker;
            await enrolment.JoinAsync(host, role, request.Availability, ct);
            saved = saved.With(SshNode.Of(host.Settings.Address, host.Status!));
            await _contexts.SaveAsync(name, saved);

            // At once, so that the commands that a failed join suggests reach this cluster.
            _contexts.Use(name);
        }

        await enrolment.WaitUntilReadyAsync(hosts, ct);
        await enrolment.ExamineAsync([], "the nodes have joined: 'cluster doctor --all' checks them again", ct);
        await ReportAsync(name, ct);
    }

    /// <summary>Returns the nodes of the cluster that an earlier run has begun, if any.</summary>
    private async Task<List<Node>> CheckMembersAsync(IReadOnlyList<NewHost> hosts, string name, CancellationToken ct)
    {
        NewHost first = hosts[0];
        string? begun = first is { IsMember: true, Status.Role: NodeRole.Manager } ? first.Status.ClusterId : null;
        foreach (NewHost host in hosts.Where(host => host.IsMember && host.Status!.ClusterId != begun))
        {
            _problems.Add($"{host} is a node of cluster {host.Status!.ClusterId}: 'cluster node leave' there frees it");
        }

        if (begun is null)
        {
            return [];
        }

        _managers.Add(first.Ssh.Daemon);
        List<Node> nodes = await _managers.ListNodesAsync(ct);
        if (_contexts.FindSsh(name)?.ClusterId != begun && !SetupRules.HasOnly(hosts, nodes))
        {
            _problems.Add(
                $"{first} manages a cluster with other nodes: "
                    + $"'cluster --host {first} node add ADDRESS' adds hosts to it"
            );
        }

        return nodes;
    }

    private void CheckContext(string name, NewHost first)
    {
        bool isOwn = first.IsMember && _contexts.FindSsh(name)?.ClusterId == first.Status!.ClusterId;
        if (_contexts.Has(name) && !isOwn)
        {
            _problems.Add(
                $"context {name} is for another cluster: choose a name with --context, or run 'cluster context rm {name}'"
            );
        }
    }

    private async Task<ClusterSpec> KeepSettingsAsync(CancellationToken ct)
    {
        await context.Error.WriteLineAsync("the first host manages a cluster already, which keeps its settings");
        ClusterSpec kept = (await _managers.GetClusterAsync(ct)).Spec;
        if (request.Spec.Production && !kept.Production)
        {
            _problems.Add(
                "that cluster has no production defaults: leave out --production, and run 'cluster node update --production' afterwards"
            );
        }

        return kept;
    }

    /// <summary>An older daemon would drop these settings without a word.</summary>
    private void CheckVersions(IReadOnlyList<NewHost> hosts, ClusterSpec spec)
    {
        foreach (NewHost host in hosts.Where(host => spec.EncryptTraffic && !host.IsMember))
        {
            if (host.Version is { FeatureLevel: < FeatureLevels.Third } old)
            {
                _problems.Add($"version {old} cannot encrypt all traffic: use a newer one, or --encrypt-traffic=false");
            }
        }

        foreach (NewHost host in hosts.Where(host => spec.Production && !host.IsMember))
        {
            if (host.Version is { FeatureLevel: < FeatureLevels.Fourth } old)
            {
                _problems.Add($"version {old} is too old for --production: use a newer one");
            }
        }
    }

    private async Task InitAsync(NewHost first, CancellationToken ct)
    {
        if (first.IsMember)
        {
            return;
        }

        await context.Error.WriteLineAsync(
            $"{first}: creating the cluster as manager {first.Name} at {first.Advertise}"
        );
        InitRequest own = new(request)
        {
            Name = first.Settings.Name,
            AdvertiseAddress = first.Advertise,
            ListenAddress = first.Settings.Listen,
            DataPathAddress = first.Settings.DataPath,
        };
        await first.Ssh.CallAsync(() => first.Ssh.Daemon.Node.InitAsync(own, cancellationToken: ct));
        first.Status = await first.Ssh.GetStatusAsync(ct);
        _managers.Add(first.Ssh.Daemon);

        // Now, because a later step may fail.
        if (request.Spec.Autolock)
        {
            await UnlockKeyNotice.WriteAsync(first.Ssh.Daemon, context.Output, ct);
        }
    }

    private async Task ReportAsync(string name, CancellationToken ct)
    {
        List<Node> nodes = await _managers.ListNodesAsync(ct);
        int managers = nodes.Count(static node => node.Spec.Role == NodeRole.Manager);
        int workers = nodes.Count - managers;
        ClusterInfo cluster = await _managers.GetClusterAsync(ct);
        string encryption = cluster.Spec.EncryptTraffic ? "encrypted" : "not encrypted";
        await context.Output.WriteLineAsync(
            $"""
            The cluster is ready. Managers: {managers}. Workers: {workers}. Traffic between nodes is {encryption}.
            Commands now use context {name}: try 'cluster node ls'. 'cluster context use default' returns to this machine.
            """
        );
    }
}
