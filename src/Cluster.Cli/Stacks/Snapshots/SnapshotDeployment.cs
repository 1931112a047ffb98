using Cluster.Api.V1;
using Grpc.Core;
using MountType = Cluster.Model.States.MountType;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary><c>stack deploy --snapshot</c>: saves the volumes that a stack writes to, and then deploys it.</summary>
/// <param name="context">Gets the output.</param>
/// <param name="daemon">The connection.</param>
/// <param name="send">Sends a deployment to the managers.</param>
internal sealed class SnapshotDeployment(
    CliContext context,
    DaemonConnection daemon,
    Func<DeployStackRequest, Task<DeployStackResponse>> send
)
{
    private const int MaxVolumes = Model.StackSnapshots.StackSnapshot.MaxVolumes;

    public async Task<DeployStackResponse> RunAsync(DeployStackRequest request, CancellationToken ct)
    {
        DeployStackResponse plan = await send(new DeployStackRequest(request) { DryRun = true });
        if (!plan.AcceptsSnapshot)
        {
            throw new CliException(Model.FeatureLevels.TooLow("--snapshot cannot be used").Message);
        }

        if (plan.Changes.Count == 0)
        {
            await context.Error.WriteLineAsync("note: nothing changes, so no snapshot is taken");
            return request.DryRun ? plan : await send(request);
        }

        int revision = plan.Before?.Number ?? 0;

        // The file of a clone names the volumes of its source. The plan has those that it really mounts.
        Model.Specs.StackSpec planned = new()
        {
            Name = request.Spec.Name,
            Services = [.. plan.After.Services.Select(SpecCodec.ToModel)],
        };
        StackVolume[] volumes = await SelectAsync(planned, isFirst: revision == 0, ct);
        if (request.DryRun)
        {
            await WriteAsync("would take a snapshot", volumes);
            return plan;
        }

        StackSnapshot snapshot = new()
        {
            Name = SnapshotRetention.NewName(request.Spec.Name, revision, context.Ids.Next()),
            Revision = revision,
            Volumes =
            {
                volumes.Select(static one => new SnapshotVolume
                {
                    Name = one.Name,
                    Node = one.Node.Name,
                    DataId = one.DataId,
                }),
            },
        };
        await StackVolumes.TakeAsync(volumes, snapshot.Name, ct);
        DeployStackResponse deployed;
        try
        {
            deployed = await send(new DeployStackRequest(request) { Snapshot = snapshot });
        }
        catch (RpcException e) when (IsRefusal(e))
        {
            await StackVolumes.RemoveAsync(volumes, snapshot.Name);
            throw;
        }

        await WriteAsync($"took snapshot {snapshot.Name}", volumes);
        await SnapshotRetention.ApplyAsync(daemon, deployed.Stack, ct);
        return deployed;
    }

    /// <summary>After any other failure the deployment may have happened, and needs its snapshots.</summary>
    private static bool IsRefusal(RpcException e) =>
        e.StatusCode
            is StatusCode.InvalidArgument
                or StatusCode.FailedPrecondition
                or StatusCode.AlreadyExists
                or StatusCode.NotFound
                or StatusCode.PermissionDenied;

    private static IEnumerable<string> FindCaveats(Model.Specs.StackSpec stack, StackVolume[] volumes)
    {
        foreach (StackVolume volume in volumes.Where(static volume => volume.OtherServices.Count > 0))
        {
            yield return $"a rollback with data is refused while {string.Join(", ", volume.OtherServices)} also mounts volume {volume.Name}";
        }

        foreach (StackVolume volume in volumes.Where(static volume => volume.NeedsFullCopy))
        {
            string reason = volume.Node.Found.Lack is { Length: > 0 } lack
                ? lack
                : $"'cluster volume snapshot prepare {volume.Name}' avoids that";
            yield return $"the snapshot of {volume} is a full copy: {reason}";
        }

        foreach (Model.Specs.ServiceSpec service in stack.Services.Where(WritesSeveralVolumes))
        {
            if (volumes.Count(volume => volume.Services.Contains(service.Name)) > 1)
            {
                yield return $"the volumes of service {service.Name} are not saved at the same instant";
            }
        }
    }

    private static bool WritesSeveralVolumes(Model.Specs.ServiceSpec service) =>
        service.Container.Mounts.Count(static mount => mount is { Type: MountType.Volume, ReadOnly: false }) > 1;

    private async Task<StackVolume[]> SelectAsync(Model.Specs.StackSpec stack, bool isFirst, CancellationToken ct)
    {
        StackVolumes found = await StackVolumes.FindAsync(daemon, stack.Name, stack.Services, ct);
        found.RequireAvailable();
        StackVolume[] volumes = [.. found.Volumes.Where(static volume => !volume.IsReadOnly)];
        if (volumes.Length > MaxVolumes)
        {
            throw new CliException(
                $"--snapshot saves at most {MaxVolumes} volumes, and stack {stack.Name} has {volumes.Length}"
            );
        }

        if (volumes.FirstOrDefault(static volume => volume.DataId.Length == 0) is { } unidentified)
        {
            throw new CliException(
                $"{unidentified} has no identity, which a rollback needs: wait until it has moved, or upgrade that node"
            );
        }

        SkippedMount[] skipped = [.. found.Skipped.Where(static one => !one.Mount.ReadOnly)];
        if (volumes.Length == 0 && skipped.Length > 0 && !isFirst)
        {
            throw new CliException(
                $"--snapshot would save nothing, because it covers only local volumes: {skipped[0]}"
            );
        }

        await daemon.WarnAsync(skipped.Select(static mount => $"not in the snapshot: {mount}"));
        await daemon.WarnAsync(FindCaveats(stack, volumes).Distinct());
        if (volumes.Length == 0)
        {
            await context.Error.WriteLineAsync(
                $"note: stack {stack.Name} has no data in local volumes, so no snapshot is taken"
            );
        }
        else if (isFirst)
        {
            await context.Error.WriteLineAsync(
                "note: a first deployment cannot be rolled back; 'cluster volume restore' restores its snapshots"
            );
        }

        return volumes;
    }

    private async Task WriteAsync(string action, StackVolume[] volumes)
    {
        foreach (StackVolume volume in volumes)
        {
            await context.Output.WriteLineAsync($"{action} of {volume}");
        }
    }
}
