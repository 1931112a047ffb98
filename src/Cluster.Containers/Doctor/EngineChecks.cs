using Cluster.Agent.Doctor;
using Cluster.Containers.Spec;
using Cluster.Model.Doctor;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.Containers.Doctor;

/// <summary>
/// Checks what containers need of a host: the kernel, the disks, containerd and runc. Of causes that follow from each
/// other, only the first is reported.
/// </summary>
/// <param name="engine">The engine that is checked.</param>
/// <param name="isStarting">Returns whether containerd is still being started.</param>
/// <param name="appArmor">Knows whether containers are confined.</param>
/// <param name="countFailedCreations">Returns how often containerd has failed to create a container.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class EngineChecks(
    EngineParts engine,
    Func<bool> isStarting,
    AppArmor appArmor,
    Func<int> countFailedCreations,
    TimeProvider time
) : IHostChecks
{
    /// <summary>A manager waits 20 s for all checks of a node.</summary>
    private const int CheckSeconds = 14;

    /// <summary>Only several samples in a row make an obstacle, so each can be shorter.</summary>
    private const int SampleSeconds = 5;

    private readonly TestContainer _testContainer = new(engine.Paths, engine.Options.Namespace, time);

    /// <summary>The failed creations before the last good test container. Only the samples use it.</summary>
    private int _acquitted;

    public async Task<IReadOnlyList<Finding>> CheckAsync(CheckScope scope, CancellationToken ct)
    {
        // A manager's log may have a disk of its own.
        string[] directories = [.. DirectoriesOfTasks, Path.Combine(engine.Paths.State, "raft")];
        List<Finding> findings =
        [
            .. KernelChecks.Judge(KernelChecks.Read(engine.Host)),
            .. DiskChecks.Check(directories),
        ];
        if (findings.Exists(static finding => finding.BlocksTasks))
        {
            return findings;
        }

        if (await appArmor.CheckAsync(ct) is { } unconfined)
        {
            findings.Add(unconfined);
        }

        Patience patience = new(CheckSeconds, time);
        Finding? runtime = FindMissingProgram()
            ?? await CheckContainerdAsync(patience, ct)
            ?? await CheckRuncAsync(patience, ct);
        if (runtime is null && !scope.IsQuick)
        {
            runtime = await CheckTestContainerAsync(patience, ct);
        }

        return runtime is null ? findings : [.. findings, runtime];
    }

    public async Task<Finding?> FindTaskObstacleAsync(CancellationToken ct)
    {
        Finding? found = DiskChecks.Check(DirectoriesOfTasks).Find(static finding => finding.BlocksTasks)
            ?? FindMissingProgram();
        if (found is null && isStarting())
        {
            return null;
        }

        found ??= await CheckContainerdAsync(new Patience(SampleSeconds, time), ct);
        if (found is { BlocksTasks: true })
        {
            return found;
        }

        int failures = countFailedCreations();
        if (failures == _acquitted && !_testContainer.Exists)
        {
            return null;
        }

        found = await CheckTestContainerAsync(new Patience(CheckSeconds, time), ct);
        if (found is null)
        {
            _acquitted = failures;
        }

        return found is { BlocksTasks: true } ? found : null;
    }

    private string[] DirectoriesOfTasks => [engine.Paths.State, engine.Paths.ContainerdRoot, engine.Paths.Run];

    /// <summary>Another containerd finds its programs in a path of its own.</summary>
    private bool IsSupervised => engine.Options.ExternalSocket is null;

    private Finding? FindMissingProgram() =>
        IsSupervised ? RuntimePrograms.FindMissing(engine.Options.ContainerdBinary) : null;

    private async Task<Finding?> CheckContainerdAsync(Patience patience, CancellationToken ct)
    {
        // Read first, because the start may end between the last call and the verdict.
        bool wasStarting = isStarting();
        do
        {
            using AsyncUnaryCall<Wire.Version.VersionResponse> call = engine.Client.Version.VersionAsync(
                new Empty(),
                cancellationToken: ct
            );
            if (await patience.WaitForAsync(call.ResponseAsync, ct) && call.ResponseAsync.IsCompletedSuccessfully)
            {
                return RuntimePrograms.JudgeContainerd((await call).Version);
            }
        } while (await patience.PauseAsync(ct));

        if (wasStarting)
        {
            return TooSlow(Checks.Containerd, "the start of containerd");
        }

        string fix = IsSupervised
            ? $"clusterd keeps restarting it: remove the cause that {engine.Paths.ContainerdLog} names"
            : "start it: 'systemctl restart containerd'";
        return Finding.Obstacle(Checks.Containerd, $"containerd does not respond at {engine.Paths.Socket}", fix);
    }

    private async Task<Finding?> CheckRuncAsync(Patience patience, CancellationToken ct)
    {
        if (!IsSupervised)
        {
            return null;
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<Finding?> check = RuntimePrograms.CheckRuncAsync(ending.Token);
        if (await patience.WaitForAsync(check, ct))
        {
            return await check;
        }

        await ending.CancelAsync();
        return TooSlow(Checks.Runc, "'runc --version'");
    }

    private async Task<Finding?> CheckTestContainerAsync(Patience patience, CancellationToken ct)
    {
        Task<string?> trial = _testContainer.TryAsync();
        if (!await patience.WaitForAsync(trial, ct))
        {
            return TooSlow(Checks.Containerd, "the test container");
        }

        if (await trial is not { } reason)
        {
            return null;
        }

        return Finding.Obstacle(
            Checks.Containerd,
            $"containerd cannot create containers: {reason}",
            "remove that cause, or reinstall the programs: 'apt-get install --reinstall containerd runc'"
        );
    }

    /// <summary>The host may only be busy, so this is no failure.</summary>
    private static Finding TooSlow(string check, string what) =>
        Finding.Warning(
            check,
            $"{what} did not finish within {CheckSeconds} s",
            "check the load with 'cluster top', and try again"
        );
}
