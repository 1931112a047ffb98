using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Objects;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for services and their tasks.</summary>
internal static class ServiceRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<GetServiceRequest, GetServiceResponse>("Control/GetService")
            {
                Check = static (view, request) => view.ResolveService(request.Service, id => request.Service = id),
                Shows = static (call, _, response) => call.View.Owns(response.Service.Spec),
                Reduce = static (view, response) => view.Reduce(response.Service),
            },
            new ScopeRule<ListServicesRequest, ListServicesResponse>("Control/ListServices")
            {
                Reduce = ReduceList,
                Paging = new(
                    static page => page.NextAfterServiceId,
                    static page => page.Services.LastOrDefault()?.Id ?? page.Summaries.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterServiceId = id,
                    static (request, id) => request.AfterServiceId = id
                ),
            },
            new ScopeRule<CreateServiceRequest, CreateServiceResponse>("Control/CreateService")
            {
                Check = CheckCreation,
                Verify = static (call, request) => call.VerifyAsync([request.Spec.ToModel()]),
                Reduce = static (view, response) =>
                {
                    view.Redact(response.Warnings);
                    view.Redact(response.Notes);
                },
            },
            new ScopeRule<UpdateServiceRequest, UpdateServiceResponse>("Control/UpdateService")
            {
                JudgesHostFields = true,
                Check = static (view, request) =>
                    view.RequireService(request.ServiceId) ?? CheckSpec(view, request.Spec),
                Verify = static (call, request) => call.VerifyAsync([request.Spec.ToModel()]),
                Reduce = static (view, response) =>
                {
                    view.Reduce(response.Service);
                    view.Redact(response.Warnings);
                    view.Redact(response.Notes);
                },
            },
            new ScopeRule<RollbackServiceRequest, RollbackServiceResponse>("Control/RollbackService")
            {
                Check = static (view, request) => view.RequireService(request.ServiceId),
                Reduce = static (view, response) =>
                {
                    view.Reduce(response.Service);
                    view.Redact(response.Warnings);
                },
            },
            new ScopeRule<SteerUpdateRequest, SteerUpdateResponse>("Control/SteerUpdate")
            {
                Check = static (view, request) => view.RequireService(request.ServiceId),
                Reduce = static (view, response) =>
                {
                    view.Reduce(response.Service);
                    view.Redact(response.Warnings);
                },
            },
            new ScopeRule<RemoveServiceRequest, RemoveServiceResponse>("Control/RemoveService")
            {
                Check = static (view, request) => view.RequireService(request.ServiceId),
                Reduce = static (view, response) => view.Redact(response.Warnings),
            },
            new ScopeRule<CreateOneOffTaskRequest, CreateOneOffTaskResponse>("Control/CreateOneOffTask")
            {
                Check = static (view, request) => view.ResolveService(request.Service, id => request.Service = id),
                Verify = static (call, request) =>
                    call.CheckImagesAsync(request.Image is { } image ? [image.Reference] : [], logins: []),
            },
            new ScopeRule<RebalanceRequest, RebalanceResponse>("Control/Rebalance")
            {
                Check = CheckRebalance,
                Reduce = static (view, response) =>
                {
                    response.Moves.Keep(move => view.OwnsService(move.ServiceId));
                    response.Moves.ForEach(move => move.Reason = view.Redact(move.Reason));
                },
            },
            new ScopeRule<ExplainPlacementRequest, ExplainPlacementResponse>("Control/ExplainPlacement")
            {
                Check = static (view, request) => view.ResolveService(request.Service, id => request.Service = id),
                Reduce = static (view, response) =>
                {
                    foreach (PlacementObstacle obstacle in response.Nodes.SelectMany(static node => node.Obstacles))
                    {
                        obstacle.Detail = view.Redact(obstacle.Detail);
                        obstacle.Remedy = view.Redact(obstacle.Remedy);
                    }
                },
            },
            new ScopeRule<GetTaskRequest, GetTaskResponse>("Control/GetTask")
            {
                Check = static (view, request) => view.ResolveTask(request.Task, id => request.Task = id),
                Reduce = static (view, response) => view.Reduce(response.Task),
            },
            new ScopeRule<ListTasksRequest, ListTasksResponse>("Control/ListTasks")
            {
                Reduce = static (view, response) =>
                {
                    response.Tasks.Keep(task => view.OwnsService(task.ServiceId));
                    response.Tasks.ForEach(view.Reduce);
                },
                Paging = new(
                    static page => page.NextAfterTaskId,
                    static page => page.Tasks.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterTaskId = id,
                    static (request, id) => request.AfterTaskId = id
                ),
            },
            new ScopeRule<ExecInput, ExecOutput>("Exec/Run")
            {
                Check = static (view, request) => request.Start is { } start ? CheckExec(view, start) : null,
            },
        ];

    private static void ReduceList(ScopedView view, ListServicesResponse response)
    {
        // The counts are in the order of the services, or of the summaries.
        bool[] isOwn =
        [
            .. response.Services.Select(service => view.Owns(service.Spec)),
            .. response.Summaries.Select(summary => view.OwnsService(summary.Id)),
        ];
        KeepOwn(response.Services);
        KeepOwn(response.Summaries);
        KeepOwn(response.Counts);
        response.Services.ForEach(view.Reduce);

        void KeepOwn<T>(Google.Protobuf.Collections.RepeatedField<T> items)
        {
            int index = 0;
            items.Keep(_ => isOwn[index++]);
        }
    }

    private static ClusterError? CheckCreation(ScopedView view, CreateServiceRequest request)
    {
        if (request.Spec is { } spec)
        {
            view.Adopt(spec.Name, spec.Labels);
        }

        return CheckSpec(view, request.Spec);
    }

    private static ClusterError? CheckSpec(ScopedView view, ServiceSpec? spec) =>
        spec is null
            ? ClusterError.Invalid("spec: missing")
            : view.Check(spec.ToModel(), view.Store.FindServiceByName(spec.Name));

    /// <summary>No services means all, which are those of the scope.</summary>
    private static ClusterError? CheckRebalance(ScopedView view, RebalanceRequest request)
    {
        if (request.Services.Count == 0)
        {
            request.Services.Add(view.OwnServices.Select(static service => service.Id.ToString()));
        }

        return request.Services.Count == 0
            ? ClusterError.NotFound("there are no services")
            : Enumerable
                .Range(0, request.Services.Count)
                .FirstError(index => view.ResolveService(request.Services[index], id => request.Services[index] = id));
    }

    /// <summary>A command gets all that the container has, also if an administrator gave it that.</summary>
    private static ClusterError? CheckExec(ScopedView view, ExecStart start)
    {
        if (view.ResolveTask(start.TaskId, id => start.TaskId = id) is { } missing)
        {
            return missing;
        }

        TaskRecord task = view.Store.GetTask(new(ScopedView.IdOf(start.TaskId)))!;
        string service = view.Store.GetService(task.ServiceId)!.Spec.Name;
        return view.Store.GetTemplate(task.Template) is { } template
            ? view.CheckEntry(template, service).In($"this task of service {service} has more rights than the user")
            : ClusterError.NotFound($"no such task: {start.TaskId}");
    }
}
