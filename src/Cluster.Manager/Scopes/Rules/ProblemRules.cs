using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for problems and alerts.</summary>
internal static class ProblemRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<GetStatusRequest, GetStatusResponse>("ClusterStatus/GetStatus") { Reduce = ReduceStatus },
            new ScopeRule<ListUnprotectedRequest, ListUnprotectedResponse>("ClusterStatus/ListUnprotected")
            {
                Reduce = ReduceUnprotected,
            },
            new ScopeRule<GetPathMatrixRequest, GetPathMatrixResponse>("DataPaths/GetPathMatrix")
            {
                // Like the other problems of nodes, paths belong to no stack.
                Reduce = static (_, matrix) => matrix.Nodes.Clear(),
            },
            new ScopeRule<ListAlertsRequest, ListAlertsResponse>("Alerting/ListAlerts")
            {
                Reduce = static (view, response) => response.Silences.Keep(silence => view.Covers(silence.Spec.Stack)),
            },
            // Receivers belong to teams, not to stacks: TeamReceivers decides which ones the caller has.
            new ScopeRule<AddReceiverRequest, ReceiverChange>("Alerting/AddReceiver")
            {
                IsElseForAdministrators = true,
                Check = static (view, request) =>
                    request.Spec?.Stacks.FirstError(stack => view.Covers(stack) ? null : Denial.OfStack(stack)),
                Verify = static (call, request) =>
                    Alerts.TeamDelivery.CheckAsync(call.View, request.Spec?.Url ?? "", call.Cancellation),
            },
            new ScopeRule("Alerting/RemoveReceiver") { IsElseForAdministrators = true },
            new ScopeRule("Alerting/ResumeReceiver") { IsElseForAdministrators = true },
            new ScopeRule("Alerting/TestReceiver") { IsElseForAdministrators = true },
            new ScopeRule<AddSilenceRequest, AddSilenceResponse>("Alerting/AddSilence") { Check = CheckSilence },
            new ScopeRule<EndSilenceRequest, EndSilenceResponse>("Alerting/EndSilence") { Check = CheckEnd },
        ];

    private static ClusterError? CheckSilence(ScopedView view, AddSilenceRequest request)
    {
        if (request.Spec is not { Stack.Length: > 0 } spec)
        {
            return Denial.Of("a silence without --stack would hold back the alerts of all stacks");
        }

        return view.Covers(spec.Stack) ? null : Denial.OfStack(spec.Stack);
    }

    /// <summary>A missing silence passes, because the request may be a retry.</summary>
    private static ClusterError? CheckEnd(ScopedView view, EndSilenceRequest request) =>
        view.Store.Silences.Any(silence =>
            !view.Covers(silence.Spec.Stack)
            && silence.Id.ToString().StartsWith(request.Silence, StringComparison.Ordinal)
        )
            ? view.Hidden("silence", request.Silence)
            : null;

    /// <summary>The problems of nodes and managers are left out, so a problem that follows from one has no cause.</summary>
    private static void ReduceStatus(ScopedView view, GetStatusResponse status)
    {
        if (status.Omitted > 0)
        {
            status.Unknowns.Add("the cluster has more problems than it lists, and some may be of these stacks");
            status.Omitted = 0;
        }

        view.Redact(status.Unknowns);
        status.Services.Keep(totals => view.Covers(totals.Stack));
        status.Problems.Keep(problem => view.Covers(problem.Stack) || IsQuorumLoss(problem));
        HashSet<string> shown = [.. status.Problems.Select(static problem => problem.Id)];
        foreach (Problem problem in status.Problems)
        {
            problem.Summary = view.Redact(problem.Summary);
            problem.Reason = view.Redact(problem.Reason);
            problem.NextCommand = view.Redact(problem.NextCommand);
            problem.CausedBy = shown.Contains(problem.CausedBy) ? problem.CausedBy : "";
        }
    }

    private static void ReduceUnprotected(ScopedView view, ListUnprotectedResponse list)
    {
        foreach (UnprotectedGroup group in list.Groups)
        {
            group.Items.Keep(item => view.Covers(item.Stack));
        }

        list.Groups.Keep(static group => group.Items.Count > 0);
    }

    /// <summary>No stack can be changed then.</summary>
    private static bool IsQuorumLoss(Problem problem) => problem.Kind == Model.Problems.ProblemKinds.QuorumLost;
}
