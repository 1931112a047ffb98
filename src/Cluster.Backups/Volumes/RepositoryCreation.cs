using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Volumes;
using Grpc.Core;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Backups.Volumes;

/// <summary>
/// Runs jobs that may have to create their repository. Two that did so at once would damage it. In a mounted
/// repository the job takes a file lock. S3 and SFTP have none, so there a job of a fixed name creates it, and the
/// managers allow only one service of that name.
/// </summary>
internal sealed class RepositoryCreation(DaemonConnection daemon, CliContext context, BackupRepository repository)
{
    private const string JobName = "volume-create-repository";

    private static readonly TimeSpan JobTimeout = TimeSpan.FromMinutes(2);

    /// <summary>A job that exists for this long was left by a command that was killed.</summary>
    private static readonly TimeSpan AbandonedAfter = JobTimeout + TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private readonly JobRunner _jobs = new(daemon, context);

    /// <summary>Runs a job once, and returns what it has printed on standard output.</summary>
    /// <exception cref="CliException">The job has failed.</exception>
    public async Task<string> RunAsync(ServiceSpec job, CancellationToken ct)
    {
        if (repository.IsMounted || repository.IsShared)
        {
            return await _jobs.RunOnceAsync(job, progress: null, ct);
        }

        job = job with
        {
            Container = job.Container with { Env = [.. job.Container.Env, $"{BackupJobLayout.MustExistVariable}=1"] },
        };
        JobOutcome outcome = await _jobs.TryOnceAsync(job, progress: null, ct);
        if (outcome.Task.Status.ExitCode?.ToString(CultureInfo.InvariantCulture) != BackupJobLayout.NoRepositoryCode)
        {
            return outcome.OutputOrFail();
        }

        await CreateAsync(outcome.Task.NodeId.ToString(), ct);
        return await _jobs.RunOnceAsync(job, progress: null, ct);
    }

    private async Task CreateAsync(string nodeId, CancellationToken ct)
    {
        ServiceSpec job = JobRunner.On(repository.EngineJob(JobName, BackupActions.Check, [], [], JobTimeout), nodeId);
        while (true)
        {
            try
            {
                await _jobs.RunOnceAsync(job, progress: null, ct);
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.AlreadyExists)
            {
                await context.Error.WriteLineAsync("note: waiting for another command that creates a repository");
                await WaitForOtherJobAsync(ct);
            }
        }
    }

    private async Task WaitForOtherJobAsync(CancellationToken ct)
    {
        long since = context.Time.GetTimestamp();
        Service? other = await FindJobAsync(ct);
        while (other is not null && (await FindJobAsync(ct))?.Id == other.Id)
        {
            if (context.Time.GetElapsedTime(since) > AbandonedAfter)
            {
                await _jobs.RemoveAsync(RequireTemporary(other), ct);
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private static Service RequireTemporary(Service service) =>
        service.Spec.Labels.ContainsKey(BackupJobs.TemporaryLabel)
            ? service
            : throw new CliException($"the service name {JobName} is needed to create a repository, and is in use");

    private async Task<Service?> FindJobAsync(CancellationToken ct) =>
        (await daemon.ListServicesAsync(ct))
            .Select(static one => one.Service)
            .FirstOrDefault(service =>
                service.Spec.Name == (repository.Team?.NameOf(JobName) ?? JobName) && !service.Removing
            );
}
