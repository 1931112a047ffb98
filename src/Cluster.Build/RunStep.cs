using Cluster.Build.Dockerfiles;
using Cluster.Build.Mounts;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Runtime;

namespace Cluster.Build;

/// <summary>RUN: a container of what there is so far does it, and what it has written then is the layer.</summary>
/// <param name="directories">Where mounts are prepared, on the disk and in memory.</param>
internal sealed class RunStep(
    BuildImageStore workshop, ImageStore images, TaskSnapshots snapshots, LayerMaker layers, CacheDirectories caches,
    (string Disk, string Memory) directories, TimeProvider timeProvider)
{
    /// <summary>The image name that users see in container listings.</summary>
    private const string Name = "build";

    /// <summary>Where CPUs are contended, a step gets a sixteenth of a task's share.</summary>
    private const int CpuShares = 64;

    /// <summary>The network of one step. A Dockerfile gets the node's network only if the client allows it.</summary>
    public static NetworkMode NetworkOf(Instruction run, BuildRequest request)
    {
        if (run.Flags.GetValueOrDefault("security", "sandbox") != "sandbox")
            throw run.Wrong("build steps run without privileges: leave --security out");
        return run.Flags.GetValueOrDefault("network", "default") switch
        {
            "default" => request.Network,
            "none" => NetworkMode.None,
            "host" when request.Network == NetworkMode.Host || request.AllowsHostNetwork => NetworkMode.Host,
            "host" => throw run.Wrong("network.host is not allowed: build with --network host"),
            var other => throw run.Wrong($"--network={other} is not one of default, none and host"),
        };
    }

    /// <param name="draft">What there is.</param>
    /// <param name="instruction">It.</param>
    /// <param name="env">Variables that are there for the build only.</param>
    /// <param name="mounts">Its mounts, each with a way to read the files of its source if it has one.</param>
    /// <param name="build">For whom.</param>
    /// <param name="ct">Gives up.</param>
    public async Task<BuiltLayer> DoAsync(
        StagedImage draft, Instruction instruction, IEnumerable<string> env,
        IReadOnlyList<(RunMount Mount, Func<Task<CopySource>>? ReadAsync)> mounts,
        BuildScope build, CancellationToken ct)
    {
        string digest = (await workshop.StoreForStepAsync(draft, build.Lease, ct)).Digest!;
        using IDisposable taken = await caches.TakeAsync(
            [.. mounts.Select(static one => one.Mount).Where(static mount => mount.Type == RunMountType.Cache)], ct);
        using StepMounts made = new(directories.Disk, directories.Memory);
        foreach ((RunMount mount, Func<Task<CopySource>>? readAsync) in mounts)
            await AddAsync(made, mount, readAsync, instruction, build.Client, ct);
        IReadOnlyList<string> command = instruction.Script is { } script ? [made.AddScript(script)]
            : instruction.List ?? [.. draft.Settings.ShellProgram, instruction.ShellText];
        IReadOnlyList<string> started = made.WithVariables(command);
        IReadOnlyList<string> missing = made.Mounts.Count == 0 ? [] : await layers.LookAsync(
            draft.ChainId, image => MountPoints.MissingIn(image, made.Mounts.Select(static mount => mount.Target)),
            build.Lease, ct);
        NetworkMode network = NetworkOf(instruction, build.Request);
        bool hasOwnNetwork = network == NetworkMode.Bridge && build.Request.NetworkName.Length > 0;
        Labels labels = Labels.Empty.With(ContainerPlan.BuildLabel, build.Request.Names is [var name, ..] ? name : "an image");
        StandaloneSpec spec = new()
        {
            Container = new ContainerSpec
            {
                Image = Name,
                Command = started.ToValueList(),
                Env = env.Where(line => draft.Settings.VariableOf(line.Split('=')[0]) is null).ToValueList(), // what ENV says counts more
                HealthCheck = new HealthCheck { Test = ["NONE"] },
                Mounts = made.Mounts.Concat(SharedMemoryOf(build.Request)).ToValueList(),
                Hosts = build.Request.Hosts,
                Labels = RequestScope.IsFirewalled ? labels.With(ContainerPlan.FirewalledLabel, "true") : labels,
                OomScoreAdj = ContainerSpec.ExpendableOomScore,
            },
            Resources = new ResourceRequirements { Cgroup = new CgroupLimits { CpuShares = CpuShares } },
            Network = network,
            Networks = hasOwnNetwork ? [new NetworkAttachment(build.Request.NetworkName, default, [])] : [],
            IsAttached = true,
        };
        await using IStepContainer container = await build.Runner.CreateAsync(spec, digest, ct);
        ImageLayers below = await images.FindAsync($"{Name}@{digest}", ct);
        OverlayMount root =
            OverlayMount.Of(await snapshots.PrepareAsync(container.Id, container.Id.ToString(), below, ct));
        int exitCode = await container.RunAsync((stream, output) => PrintAsync(build, stream, output, ct), ct);
        if (exitCode != 0) throw StepFailedException.Of(command, exitCode, container);
        if (missing.Count > 0) MountPoints.Remove(root.Written, missing);
        return await layers.OfContainerAsync(container.Id, isPaused: false, build.Lease, ct)
            ?? throw new RuntimeException("the files that the command wrote are gone", IsTemporary: true);
    }

    private static IEnumerable<Mount> SharedMemoryOf(BuildRequest request)
    {
        if (request.SharedMemoryBytes <= 0) return [];
        return [new Mount { Type = Model.States.MountType.Tmpfs, Target = "/dev/shm", TmpfsSizeBytes = request.SharedMemoryBytes }];
    }

    private static Task PrintAsync(BuildScope build, ContainerStream stream, ReadOnlyMemory<byte> output, CancellationToken ct)
    {
        if (stream != ContainerStream.Stderr || !build.Request.ColorsErrors) return build.Client.PrintAsync(output, ct);
        byte[] red = [.. "\e[91m"u8, .. output.Span, .. "\e[0m"u8];
        return build.Client.PrintAsync(red, ct);
    }

    private async Task AddAsync(
        StepMounts made, RunMount mount, Func<Task<CopySource>>? readAsync, Instruction run, IBuildClient client,
        CancellationToken ct)
    {
        DateTimeOffset now = timeProvider.GetUtcNow();
        switch (mount.Type)
        {
            case RunMountType.Bind:
                made.Bind(await made.UnpackAsync(await readAsync!(), now, ct), mount.Target, mount.IsReadOnly);
                break;
            case RunMountType.Cache:
                string cache = await caches.OpenAsync(mount, async () =>
                    await made.MakeCacheAsync(mount, readAsync is null ? null : await readAsync(), now, ct));
                made.Bind(cache, mount.Target, mount.IsReadOnly);
                break;
            case RunMountType.Tmpfs:
                made.AddTmpfs(mount);
                break;
            default:
                if (await client.ReadSecretAsync(mount.Id, ct) is { } secret) made.AddSecret(mount, secret);
                else if (mount.IsRequired)
                    throw run.Wrong($"secret {mount.Id}: not found: build with --secret id={mount.Id},src=FILE");
                break;
        }
    }
}
