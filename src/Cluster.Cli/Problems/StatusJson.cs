using Cluster.Model.Problems;
using GetStatusResponse = Cluster.Api.V1.GetStatusResponse;
using ManagerSummary = Cluster.Api.V1.ManagerSummary;

namespace Cluster.Cli.Problems;

/// <summary>The output of <c>cluster status --format</c>.</summary>
internal static class StatusJson
{
    public static JsonObject Of(StatusReport report)
    {
        GetStatusResponse answer = report.Answer;
        JsonObject json = new()
        {
            ["Status"] = report.Verdict,
            ["Managers"] = new JsonArray([.. answer.Managers.Select(Of)]),
            ["SpareManagers"] = answer.HasSpareManagers ? answer.SpareManagers : null,
            ["Nodes"] = answer.Nodes is not { } nodes
                ? null
                : new JsonObject
                {
                    ["Total"] = nodes.Total,
                    ["Ready"] = nodes.Ready,
                    ["Drained"] = nodes.Drained,
                },
            ["Services"] = new JsonObject
            {
                ["Total"] = answer.Services.Sum(static stack => stack.Services),
                ["Complete"] = answer.Services.Sum(static stack => stack.Complete),
                ["TasksWanted"] = answer.Services.Sum(static stack => (long)stack.TasksWanted),
                ["TasksRunning"] = answer.Services.Sum(static stack => (long)stack.TasksRunning),
            },
            ["Problems"] = new JsonArray([.. report.Problems.Select(Of)]),
            ["Omitted"] = answer.Omitted,
            ["Unknowns"] = JsonText.Of(answer.Unknowns),
        };
        if (report.Unprotected is { } count)
        {
            json["Unprotected"] = count;
        }

        return json;
    }

    private static JsonObject Of(ManagerSummary manager) =>
        new()
        {
            ["ID"] = manager.NodeId,
            ["Name"] = manager.Name,
            ["Leader"] = manager.Leader,
            ["Voter"] = manager.Voter,
            ["Reachable"] = manager.HasReachable ? manager.Reachable : null,
        };

    public static JsonObject Of(ProblemRecord problem) =>
        new()
        {
            ["ID"] = problem.Id,
            ["Kind"] = problem.Kind,
            ["Severity"] = StatusReport.NameOf(problem.Severity),
            ["Subject"] = new JsonObject
            {
                ["Kind"] = problem.Subject.Kind,
                ["ID"] = problem.Subject.Id,
                ["Name"] = problem.Subject.Name,
            },
            ["Stack"] = problem.Stack,
            ["Since"] = HumanText.Rfc3339(problem.Since),
            ["Summary"] = problem.Summary,
            ["Reason"] = problem.Reason,
            ["NextCommand"] = problem.NextCommand,
            ["CausedBy"] = problem.CausedBy,
            ["Expected"] = problem.IsExpected,
            ["ExpectedUntil"] = HumanText.Rfc3339(problem.ExpectedUntil),
        };
}
