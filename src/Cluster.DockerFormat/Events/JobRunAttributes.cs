using Cluster.Api.V1;
using Cluster.Model.Volumes;

namespace Cluster.DockerFormat.Events;

/// <summary>Describes what has happened to a job's run in one change of its service.</summary>
internal static class JobRunAttributes
{
    public static void Add(EventAttributes attributes, Service service, Service? before)
    {
        JobRun? was = before?.Job?.Runs.LastOrDefault();
        JobRun? run = service.Job?.Runs.LastOrDefault();

        // A run that ends need not be the last one: later runs were skipped, or the next one has replaced it.
        JobRun? active = before?.Job?.Runs.FirstOrDefault(static one => one.State == JobRunState.Running);
        JobRun? same = active is null ? null : service.Job?.Runs.FirstOrDefault(one => one.Run == active.Run);
        if (same is { State: not JobRunState.Running })
        {
            was = active;
            run = same;
        }

        if (run is null || run.State == was?.State)
        {
            return;
        }

        attributes.Changed("run", was?.State.ToString(), run.State.ToString());
        if (run.Message.Length > 0)
        {
            attributes.Add("reason", run.Message);
        }

        if (BackupJob.Of(Model.Specs.Labels.From(service.Spec.Labels)) is not { } backup)
        {
            return;
        }

        attributes.Add("backup", backup.Kind);
        if (backup.Volume.Length > 0)
        {
            attributes.Add("volume", backup.Volume);
        }
    }
}
