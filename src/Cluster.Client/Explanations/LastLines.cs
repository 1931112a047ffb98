using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Validation;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Client.Explanations;

/// <summary>
/// Fetches a task's last output from its log. The log lasts as long as the managers keep the task, so the output need
/// not be stored twice.
/// </summary>
internal static class LastLines
{
    public const int Count = 5;

    private const int LongestLine = 300;

    /// <summary>A slow or absent node must not hold up the rest of the output.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the lines below a heading that names the task.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(DaemonConnection daemon, string service, TaskRecord ended, CancellationToken ct) =>
    [
        $"last log lines of {TaskName.Short(service, ended.Slot, ended.SlotNode)}:",
        .. (await OfAsync(daemon, ended, ct)).Select(static line => "    " + line),
    ];

    /// <summary>
    /// Returns the lines, shortened for reading, or in brackets the reason why there are none. Empty if the task never
    /// ran.
    /// </summary>
    public static async Task<IReadOnlyList<string>> OfAsync(DaemonConnection daemon, TaskRecord ended, CancellationToken ct)
    {
        if (ended.Status.State == TaskState.Rejected || ended.NodeId.IsNone) return [];
        List<string> lines = [], notes = [];
        StringBuilder begun = new();

        // Follow the log, because the program's last lines may not have reached it yet. The stream ends with the task.
        SubscribeLogsRequest request = new() { TaskId = ended.Id.ToString(), Tail = Count, Follow = true };
        try
        {
            using AsyncServerStreamingCall<LogBatch> call =
                daemon.Logs.SubscribeLogs(request, deadline: daemon.Within(Timeout), cancellationToken: ct);
            while (await call.ResponseStream.MoveNext(ct))
            {
                notes.AddRange(call.ResponseStream.Current.Notes);
                foreach (LogLine line in call.ResponseStream.Current.Lines)
                {
                    if (begun.Length < LongestLine) begun.Append(line.Data.ToStringUtf8().TrimEnd('\r', '\n'));
                    if (line.GoesOn) continue;
                    if (!string.IsNullOrWhiteSpace(begun.ToString())) lines.Add(Visible.Value(TextRules.Truncate(begun.ToString(), LongestLine)));
                    begun.Clear();
                }
            }
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            notes.Add(e.StatusCode == StatusCode.DeadlineExceeded ? "its node does not respond" : RpcErrorText.Of(e));
        }

        if (lines.Count > 0) return [.. lines.TakeLast(Count)];
        return notes.Count > 0 ? [$"(no log: {notes[0]})"] : ["(no output)"];
    }
}
