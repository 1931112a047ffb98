using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed partial class FakeControl
{
    public List<Stack> Stacks { get; } = [];

    /// <summary>What the next deployment says that it has changed.</summary>
    public List<StackChange> StackChanges { get; } = [];

    /// <summary>Of what the next deployment makes.</summary>
    public RevisionStamp? StackRevision { get; set; }

    /// <summary>The release that the next deployment begins.</summary>
    public StackRelease? BegunRelease { get; set; }

    /// <summary>What the reads of a stack return after a change, one each, before <see cref="Stacks"/> applies.</summary>
    public Queue<Stack> StackReads { get; } = [];

    /// <summary>How often a removed stack is still found.</summary>
    public int StackLingers { get; set; }

    public override Task<DeployStackResponse> DeployStack(DeployStackRequest request, ServerCallContext context)
    {
        Stack stack = new() { Id = "00000000000000000000000k1", Name = request.Spec.Name, Revision = StackRevision, Release = BegunRelease };
        Stacks.Add(stack);
        DeployStackResponse response = new() { Stack = stack, Changes = { StackChanges } };
        response.Warnings.Add(request.Spec.Services.SelectMany(service => RemarksOn(before: null, service).Warnings));
        if (!request.DryRun) return Change(request, response);
        (response.Before, response.After) = (StackRevisions.FirstOrDefault(), StackRevisions.LastOrDefault());
        response.Files.Add(StackFiles);
        response.Warnings.Add(StackWarnings);
        return Change(request, response);
    }

    public override Task<GetStackResponse> GetStack(GetStackRequest request, ServerCallContext context)
    {
        if (Changes.Count > 0 && StackReads.TryDequeue(out Stack? next))
            return Task.FromResult(new GetStackResponse { Stack = new() { Stack = next } });
        Stack stack = Stacks.Find(s => s.Id == request.Stack || s.Name == request.Stack) ?? throw NotFound($"no such stack: {request.Stack}");
        if (stack.Removing && StackLingers-- == 0) Stacks.Remove(stack);
        return Task.FromResult(new GetStackResponse { Stack = new StackSummary { Stack = stack } });
    }

    public override Task<ListStacksResponse> ListStacks(ListStacksRequest request, ServerCallContext context) =>
        Task.FromResult(new ListStacksResponse
        {
            Stacks = { Stacks.Select(stack =>
                new StackSummary { Stack = stack, Services = Services.Count(s => s.Spec.Labels["com.docker.stack.namespace"] == stack.Name) }) },
        });

    /// <summary>How nodes stand with any service.</summary>
    public List<NodeFit> Fits { get; } = [];

    public override Task<ExplainPlacementResponse> ExplainPlacement(ExplainPlacementRequest request, ServerCallContext context) =>
        Task.FromResult(new ExplainPlacementResponse { Nodes = { Fits } });

    /// <summary>Where data of services is.</summary>
    public List<VolumeClaim> Claims { get; } = [];

    public override Task<ListVolumeClaimsResponse> ListVolumeClaims(ListVolumeClaimsRequest request, ServerCallContext context) =>
        Task.FromResult(new ListVolumeClaimsResponse
        {
            Claims = { Claims.Where(claim => claim.Service == request.Service || claim.Node == request.Node || claim.NodeId == request.Node) },
        });

    /// <summary>What the scheduler would put elsewhere now.</summary>
    public List<TaskMove> Moves { get; } = [];

    public override Task<RebalanceResponse> Rebalance(RebalanceRequest request, ServerCallContext context) =>
        request.DryRun ? Task.FromResult(new RebalanceResponse { Moves = { Moves } }) : Change(request, new RebalanceResponse());

    /// <summary>What stacks were.</summary>
    public List<Revision> StackRevisions { get; } = [];

    /// <summary>Of a dry run.</summary>
    public List<string> StackWarnings { get; } = [];

    /// <summary>The secrets and configs of those.</summary>
    public List<StoredFile> StackFiles { get; } = [];

    public override Task<RollbackStackResponse> RollbackStack(RollbackStackRequest request, ServerCallContext context) =>
        Change(request, new RollbackStackResponse { Changes = { StackChanges }, Warnings = { RollbackWarnings } });

    public override Task<ListRevisionsResponse> ListRevisions(ListRevisionsRequest request, ServerCallContext context)
    {
        if (Services.Find(service => service.Id == request.ObjectId) is not { } service)
            return Task.FromResult(new ListRevisionsResponse { Revisions = { StackRevisions }, Files = { StackFiles } });
        ServiceSpec[] specs = service.PreviousSpec is null ? [service.Spec] : [service.PreviousSpec, service.Spec];
        string root = $"local:{Records.M1}";
        return Task.FromResult(new ListRevisionsResponse
        {
            Revisions = { specs.Select((spec, i) => new Revision { OwnerId = service.Id, Number = i + 1, By = root, Services = { spec } }) },
        });
    }

    public override Task<RemoveStackResponse> RemoveStack(RemoveStackRequest request, ServerCallContext context)
    {
        Stacks.Find(stack => stack.Id == request.StackId)!.Removing = true;
        return Change(request, new RemoveStackResponse());
    }
}
