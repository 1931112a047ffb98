using Cluster.Client.Images;
using Cluster.Client.Routes;
using Cluster.Compose.Routes;
using Cluster.Import.Data;
using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Steps;
using Cluster.Import.Translation;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Import.Planning;

/// <summary>Makes and prints the plans of one command. It changes nothing on either side.</summary>
internal sealed class ImportPlanner(ImportSession session, SourceState source, TargetState target)
{
    /// <summary>The bytes that each new node gets, in all plans so far.</summary>
    private readonly Dictionary<string, long> _incoming = [];

    /// <param name="selected">The stacks to import.</param>
    /// <param name="staying">The stacks that keep running at the source.</param>
    /// <exception cref="CliException">There are obstacles.</exception>
    public async Task<List<ImportPlan>> PlanAsync(
        TranslatedStack[] selected,
        TranslatedStack[] staying,
        CancellationToken ct
    )
    {
        List<TranslatedStack> stacks = [];
        foreach (TranslatedStack stack in selected)
        {
            StackSpec spec = await TraefikStacks.WithoutTraefikAsync(
                session.Daemon,
                session.Context,
                stack.Spec,
                isRequested: false,
                ct
            );
            stacks.Add(stack with { Spec = spec });
        }

        ImportRecord? earlier = session.Journal.Records.LastOrDefault(record => record.ClusterId == target.Id);
        NodeMap nodes = new(
            source,
            target,
            [.. stacks.SelectMany(static stack => stack.Spec.Services)],
            session.Options.Successors,
            earlier?.Successors
        );
        Findings ofNodes = nodes.Describe();
        session.Report.Nodes = [.. source.Nodes.Select(old => (old.Name, nodes.Successors[old.Id]))];
        session.Report.NodeDifferences = ofNodes.Differences;
        await session.PrintAsync("nodes", ofNodes.Lines);

        BindSources binds = new(source, nodes, session.Options.AcceptedBinds);
        List<ImportPlan> plans = [];
        foreach (TranslatedStack[] together in StackGroups.Of(new BindReplacement(stacks, source, binds).Apply()))
        {
            ImportPlan plan = new(together, source, target, nodes, binds);
            plan.Findings.Differences.AddRange(
                from stack in together
                from other in staying
                from shared in StackGroups.Shared(stack, other)
                select $"{shared} is no longer shared with {other.Spec.Name}, unless you import both together"
            );
            plans.Add(plan);
            CheckVolumeCounts(plan, plans);
            CheckTraefikFiles(plan, stacks);
            await CheckAsync(plan, ct);
            session.Report.Steps.Add(new(ImportAction.Import, plan.Record, plan.Findings));
            await session.PrintAsync($"import {plan.Record.Name}", plan.Findings.Lines);
        }

        foreach (
            string left in LeftBehind([.. selected, .. staying]).Concat(staying.Select(static stack => stack.Spec.Name))
        )
        {
            session.Report.NotImported.Add(left);
            await session.PrintAsync($"not imported: {left}");
        }

        string? obstacle = plans.SelectMany(static plan => plan.Findings.Obstacles).FirstOrDefault();
        return obstacle is null
            ? plans
            : throw new CliException($"the plan has obstacles, so it was not started. The first: {obstacle}");
    }

    /// <summary>The managers would close the sites of a stopped Traefik whose files they lack.</summary>
    /// <param name="plan">Gets the obstacles.</param>
    /// <param name="stacks">All that are imported, still with their bind mounts.</param>
    private static void CheckTraefikFiles(ImportPlan plan, List<TranslatedStack> stacks) =>
        plan.Findings.Obstacles.AddRange(
            from stack in stacks
            where plan.Stacks.Any(own => own.Spec.Name == stack.Spec.Name)
            from service in stack.Spec.Services
            let path = StoppedTraefiks.FindNeededPath(
                service,
                [.. stack.Files.Select(static file => file.Spec)],
                stacks.SelectMany(static one => one.Spec.Services)
            )
            where path is not null
            select $"service {service.Name}: the import does not copy Traefik's bind-mounted files, such as {path}, so its "
                + "sites would close: import it with 'cluster route config --traefik-labels=false' and switch afterwards, "
                + "or deploy its stack with 'cluster stack deploy' where the files are"
        );

    /// <summary>The scheduler finds only the volumes that a node reports.</summary>
    private void CheckVolumeCounts(ImportPlan plan, List<ImportPlan> plans)
    {
        foreach (NodeRecord node in target.Nodes.Where(node => plan.Record.Volumes.Any(copy => copy.Node == node.Name)))
        {
            IEnumerable<string> incoming = plans
                .SelectMany(static one => one.Record.Volumes)
                .Where(copy => copy.Node == node.Name)
                .Select(static copy => copy.Name);
            int limit =
                node.Description.FeatureLevel >= Model.FeatureLevels.Fourth
                    ? Model.Volumes.NodeInventory.MaxVolumes
                    : Model.Volumes.ReleasedVolumeLists.MaxNames;
            if (node.Description.Inventory.Names.Union(incoming).Count() > limit)
            {
                plan.Findings.Obstacles.Add(
                    $"{node.Name} would have more than {limit} volumes: remove some, or use --map"
                );
            }
        }
    }

    private async Task CheckAsync(ImportPlan plan, CancellationToken ct)
    {
        // The managers would only repeat an obstacle that is already known.
        foreach (TranslatedStack stack in plan.Findings.Obstacles.Count == 0 ? plan.Stacks : [])
        {
            await plan.Findings.CheckAsync("the managers' dry run", () => TryDeployAsync(plan, stack, ct), ct);
        }

        if (
            TaskContainers.HasShortHistory(session.Hosts.Main)
            && plan.Services.Any(service => source.FindSwarmService(service.Name) is not null)
        )
        {
            plan.Findings.Actions.Add(
                $"the Swarm's task history limit is raised to {TaskContainers.MinHistory}, so that it keeps the stopped containers"
            );
        }

        using ImageHosts managers = await ImageHosts.OpenAsync(session.Context, session.Daemon, ct);
        Api.V1.ListImagesRequest all = new() { Filter = new() };
        ImageChoice images = new(session, source, plan, [.. await managers.ListAsync(all, ct)]);
        foreach (ServiceSpec service in plan.Services)
        {
            await plan.Findings.CheckAsync($"service {service.Name}", () => images.AddAsync(service, ct), ct);
            await NoteLayersAsync(plan, service, ct);
        }

        CertificateTransfer certificates = new(session, source, plan);
        await plan.Findings.CheckAsync("Traefik's certificates", () => certificates.PlanAsync(ct), ct);
        await TargetPaths.CheckAsync(session.Daemon, target, plan.Record.RequiredPaths, plan.Findings, ct);
        foreach (ImportedVolume copy in plan.Record.Volumes)
        {
            await plan.Findings.CheckAsync($"volume {copy.Name}", () => MeasureAsync(plan, copy, ct), ct);
        }
    }

    /// <summary>The old containers are kept, so a failure to measure one is no obstacle.</summary>
    private async Task NoteLayersAsync(ImportPlan plan, ServiceSpec service, CancellationToken ct)
    {
        JsonObject? ofSwarm = source.FindSwarmService(service.Name);
        foreach (SourceContainer replica in source.ReplicasOf(service.Name).Where(static replica => replica.IsRunning))
        {
            string subject = $"service {service.Name} starts without";
            string place = $"they stay in the old container of {replica.Replica} on {replica.Node.Name}";
            try
            {
                WritableLayer layer = await WritableLayer.ReadAsync(
                    session.Hosts.On(replica.Node.Id).Shell,
                    replica,
                    ofSwarm,
                    ct
                );
                if (layer.HasData)
                {
                    plan.Findings.Differences.Add(
                        $"{subject} its {layer}: {place}; if they are data, move them to a volume first"
                    );
                }
            }
            catch (CliException e)
            {
                plan.Findings.Differences.Add($"{subject} any files outside volumes ({e.Message}): {place}");
            }
        }
    }

    /// <summary>Their warnings are left out: they assume nodes without the new labels, and ports that Docker keeps.</summary>
    private async Task TryDeployAsync(ImportPlan plan, TranslatedStack stack, CancellationToken ct) =>
        await NewServices.DeployAsync(session.Daemon, plan.TrialOf(stack), isDryRun: true, ct);

    private async Task MeasureAsync(ImportPlan plan, ImportedVolume copy, CancellationToken ct)
    {
        SyncCheck check = await VolumeTransfer.CreateSync(session, copy).CheckAsync(ct);
        string from = source.Nodes.First(node => node.Id == copy.SourceNodeId).Name;
        plan.Findings.Actions.Add(
            $"volume {copy.Name}: {HumanText.DecimalSize(check.SizeBytes)}, {from} -> {copy.Node}"
        );

        long total = _incoming.GetValueOrDefault(copy.Node) + (check.TargetHasFiles ? 0 : check.SizeBytes);
        _incoming[copy.Node] = total;
        if (total > check.FreeBytes)
        {
            throw new CliException(
                $"the volumes for {copy.Node} need {HumanText.DecimalSize(total)}, and it has "
                    + $"{HumanText.DecimalSize(check.FreeBytes)}: free some space, or use --map"
            );
        }
    }

    /// <summary>Returns what belongs to no stack, and so to no import.</summary>
    private IEnumerable<string> LeftBehind(TranslatedStack[] stacks)
    {
        IEnumerable<string> volumes = stacks
            .SelectMany(static stack => stack.Volumes)
            .Select(static volume => volume.Source)
            .Concat(
                session.Journal.Records.SelectMany(static record => record.Volumes).Select(static copy => copy.Name)
            );
        IEnumerable<string> files = stacks
            .SelectMany(static stack => stack.Files)
            .Select(static file => file.Spec.Name)
            .Concat(target.Files.Select(static file => file.Name))
            .Append(JournalMarker.Name);
        return
        [
            .. source
                .Nodes.Where(static node => node.Failure is not null)
                .Select(static node => $"anything on {node.Name}, because {node.Failure}"),
            .. source
                .Containers.Where(static one => one.Service is null)
                .Select(static one => $"container {one.Name} on {one.Node.Name}"),
            .. source
                .Volumes.ExceptBy(volumes, static one => one.Name)
                .Select(static one => $"data of volume {one.Name} on {one.Node.Name}"),
            .. source
                .Objects.Secrets.Concat(source.Objects.Configs)
                .Select(static file => file.TextAt("Spec.Name"))
                .Except(files)
                .Select(static name => $"unused secret or config {name}"),
        ];
    }
}
