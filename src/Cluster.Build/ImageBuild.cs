using System.Security.Cryptography;
using System.Text;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Containers.Images;
using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Build;

/// <summary>
/// The build for one platform: runs a Dockerfile's instructions in order, reusing the cached layers of identical steps.
/// </summary>
internal sealed class ImageBuild(
    BuildScope build, Dockerfile dockerfile, BuildPlan plan, ImageStore images, BuildImageStore workshop, RunStep runStep, LayerMaker layers,
    StepCache cache, string directory, TimeProvider timeProvider)
{
    private const string Scratch = "scratch";

    private readonly Dictionary<int, StageState> _stages = [];
    private readonly List<StagedImage> _cacheSources = [];
    private int _steps, _done;

    private bool SkipsCache => build.Request.IsNew || (build.Request.CacheFrom.Count > 0 && _cacheSources.Count == 0);

    /// <summary>Runs the build, and returns the image of the target stage.</summary>
    public async Task<StagedImage> DoAsync(CancellationToken ct)
    {
        _steps = dockerfile.Arguments.Count + plan.Stages.Sum(index => dockerfile.Stages[index].Steps.Count + 1);
        await OpenCacheSourcesAsync(ct);
        foreach (Instruction argument in dockerfile.Arguments) await BeginAsync("", argument, ct);
        foreach (int index in plan.Stages) await BuildStageAsync(index, ct);

        StagedImage image = _stages[plan.Target].Draft;
        if (plan.PlatformOf(plan.Target) is { Variant.Length: > 0 } platform) image.SetVariant(platform.Variant);
        foreach ((string name, string value) in build.Request.Labels.Items) image.Settings.SetLabel(name, value);
        string[] unknown = [.. BuildArguments.Unknown(
            build.Request.Arguments, dockerfile, _stages.Values.Select(static stage => stage.Arguments))];
        if (unknown.Length > 0 && !build.Request.IsInteractive)
            await SayAsync($"[Warning] One or more build-args [{string.Join(' ', unknown)}] were not consumed", ct);
        return image;
    }

    /// <summary>As with Docker's classic builder, the images are not pulled, and without any of them all steps run.</summary>
    private async Task OpenCacheSourcesAsync(CancellationToken ct)
    {
        if (build.Request.CacheFrom.Count == 0 || build.Request.IsNew) return;
        foreach (string name in build.Request.CacheFrom)
        {
            try
            {
                _cacheSources.Add(await workshop.OpenAsync(name, build.Lease, ct));
            }
            catch (RuntimeException)
            {
                await SayAsync($"[Warning] cache-from: the node has no usable image {name}", ct);
            }
        }

        string effect = SkipsCache ? "no cache is used" : "layers come from the node's own cache, not from the images";
        await SayAsync($"[Warning] cache-from: {effect}", ct);
    }

    private async Task BuildStageAsync(int index, CancellationToken ct)
    {
        Stage stage = dockerfile.Stages[index];
        await BeginAsync(stage.Name, stage.From, ct);
        DockerfileBudget budget = plan.Words.Budget;
        budget.SpendInstruction(stage.From.Line, stage.From.Text.Length);
        string name = plan.Words.Expand(stage.Image);
        StageState? parent = _stages.GetValueOrDefault(plan.ParentOf(index));
        StageState state = new(
            index, parent?.Draft.Copy() ?? await OpenAsync(name, plan.PlatformOf(index), ct),
            parent?.Arguments.Copy(budget) ?? new BuildArguments(build.Request.Arguments, plan.Arguments),
            SkipsCache || build.Request.NewStages.Contains(stage.Name, StringComparer.OrdinalIgnoreCase));
        budget.SpendText(state.Draft.MeasureLength()); // each stage keeps a copy until the build ends
        Words words =
            new(dockerfile.Escape, key => state.Draft.Settings.VariableOf(key) ?? state.Arguments.ValueOf(key), budget);
        if (plan.ContextOf(name) is { IsImage: false })
        {
            Instruction all = Instruction.Parse(new LogicalLine(stage.From.Line, $"COPY --from={name} / /"));
            await DoAsync(all, state, words, ct);
        }

        IReadOnlyList<string> triggers = state.Draft.Settings.TakeTriggers();
        if (triggers.Count > 0)
            await SayAsync($"# Executing {triggers.Count} build trigger{(triggers.Count > 1 ? "s" : "")}", ct);
        foreach (string trigger in triggers)
            await DoAsync(Dockerfile.TriggerOf(trigger, stage.From.Line, budget), state, words, ct);
        foreach (Instruction instruction in stage.Steps)
        {
            await BeginAsync(stage.Name, instruction, ct);
            await DoAsync(instruction, state, words, ct);
        }

        _stages[index] = state;
    }

    private async Task DoAsync(Instruction instruction, StageState stage, Words words, CancellationToken ct)
    {
        StagedImage draft = stage.Draft;
        words.Budget.SpendInstruction(instruction.Line, instruction.ToString().Length);
        BuiltLayer? layer = null;
        switch (instruction.Keyword)
        {
            case "ARG":
                stage.Arguments.Declare(instruction, words);
                break;
            case "MAINTAINER":
                draft.SetAuthor(instruction.Text);
                break;
            case "RUN":
                layer = await RunAsync(instruction, stage, words, ct);
                break;
            case "COPY" or "ADD":
                string from = words.Expand(instruction.Flags.GetValueOrDefault("from", ""));
                layer = await CopyAsync(CopyStep.Read(instruction, draft.Settings, words), from, stage, ct);
                break;
            default:
                draft.Settings.Apply(instruction, words);
                if (instruction.Keyword == "WORKDIR") layer = await MakeWorkingDirectoryAsync(stage, ct);
                break;
        }

        draft.Add(instruction.ToString(), layer);

        // The cache has only steps with a layer. Of the others, the history of an image tells.
        if (layer is null && !stage.IsNew && _cacheSources.Exists(source => source.BeginsWith(draft)))
            await build.Client.ReportCachedAsync(ct);
    }

    private Task BeginAsync(string stage, Instruction instruction, CancellationToken ct) =>
        build.Client.BeginStepAsync(new BuildStep(++_done, _steps, stage, instruction.Headline), ct);

    private Task SayAsync(string line, CancellationToken ct) =>
        build.Client.PrintAsync(Encoding.UTF8.GetBytes(line + "\n"), ct);

    /// <summary>An image of this machine, or of a registry. A named context of files begins empty.</summary>
    /// <param name="platform">Null: whatever this node would run.</param>
    private async Task<StagedImage> OpenAsync(string name, BuildPlatform? platform, CancellationToken ct)
    {
        if (name.Length == 0) throw new RuntimeException("base name (FROM) should not be blank: a variable in it has no value", IsTemporary: false);
        if (plan.ContextOf(name) is { } context) name = context.IsImage ? context.Source : Scratch;
        if (name == Scratch) return StagedImage.Scratch((platform ?? workshop.Own).Architecture);
        StagedImage image = await workshop.OpenAsync(await FetchAsync(name, platform ?? workshop.Own, ct), build.Lease, ct);
        if (platform is null || image.Architecture.Length == 0 || BuildPlatform.Of(image.Architecture).Architecture == platform.Architecture)
            return image;
        throw new RuntimeException(
            $"the image {name} is not available for {platform}: it is only for linux/{image.Architecture}. Build or load it for both, "
                + $"or copy its files from a stage with FROM --platform=linux/{image.Architecture}", IsTemporary: false);
    }

    /// <summary>Makes one platform of an image present, and returns a reference to it.</summary>
    private async Task<string> FetchAsync(string name, BuildPlatform platform, CancellationToken ct)
    {
        bool isResult = name.StartsWith(BuildRequest.ResultPrefix, StringComparison.Ordinal);
        IReadOnlyList<Model.Objects.Registry> logins = !isResult && ImageReference.Parse(name) is { IsOk: true, Value: var image }
            ? await build.Client.ReadLoginsAsync(image.Domain, ct)
            : [];
        await RequestScope.RequireUseAsync(name, logins, ct);
        if (isResult) return platform == workshop.Own ? name : await workshop.FindResultAsync(name, platform, ct);
        RequestLogins.Use(logins);
        if (!build.Request.IsPulled) name = await build.Client.ChooseImageAsync(name, ct);
        if (platform != workshop.Own) return await images.EnsureAsync(name, platform, build.Request.IsPulled, ct);
        if (build.Request.IsPulled) await images.PullAsync(name, static _ => { }, ct);
        else await images.EnsureAsync(name, ct);
        return name;
    }

    /// <summary>Finds the files that "from" names: of a context, of a stage, or of an image.</summary>
    private async Task<Origin> OriginOfAsync(
        string from, IReadOnlyList<string> paths, StageState stage, CancellationToken ct)
    {
        NamedContext? context =
            from.Length == 0 ? new NamedContext("", BuildContexts.Main, IsImage: false) : plan.ContextOf(from);
        if (context is { IsImage: false }) return new Origin(await build.Contexts.ReadAsync(context.Source, paths, ct));
        int index = context is null ? dockerfile.FindOrigin(from, stage.Index) : -1;
        if (index >= 0 && !_stages.ContainsKey(index))
            throw new RuntimeException(
                $"the stage {from} is not built before this step: name it without a variable", IsTemporary: false);
        StagedImage image = index >= 0 ? _stages[index].Draft : await OpenAsync(from, plan.PlatformOf(stage.Index), ct);
        return new Origin(image.ChainId, async () =>
        {
            await workshop.StoreForStepAsync(image, build.Lease, ct);
            return await layers.ReadAsync(image.ChainId, paths, build.Lease, ct);
        });
    }

    /// <summary>
    /// The content of secrets and caches is no part of the key: a change of it does not repeat the step.
    /// </summary>
    private async Task<BuiltLayer?> RunAsync(Instruction run, StageState stage, Words words, CancellationToken ct)
    {
        plan.CheckCommand(run, stage.Index); // the plan does not know the triggers of base images
        StagedImage draft = stage.Draft;
        string[] env = [.. stage.Arguments.Env];
        List<string> key =
            [draft.ChainId, draft.Config, run.ToString(), $"{RunStep.NetworkOf(run, build.Request)}", .. env];
        key.AddRange(build.Request.Hosts);
        if (build.Request.NetworkName.Length > 0) key.Add($"network {build.Request.NetworkName}");
        List<(RunMount, Func<Task<CopySource>>?)> mounts = [];
        List<Origin> origins = [];
        try
        {
            foreach (RunMount mount in RunMount.AllOf(run, words, draft.Settings.WorkingDirectory))
            {
                if (mount.Type != RunMountType.Bind && mount.From.Length == 0)
                {
                    mounts.Add((mount, null));
                    continue;
                }

                Origin origin = await OriginOfAsync(mount.From, [mount.Source], stage, ct);
                origins.Add(origin);
                key.Add(origin.ChainId ?? await Task.Run(async () => CopyStep.DigestOf(await ReadAsync()), ct));
                mounts.Add((mount, ReadAsync));

                async Task<CopySource> ReadAsync() => await origin.ReadAsync() is var files && files.Has(mount.Source)
                    ? new CopySource(files, mount.Source, origin.IsSent)
                    : throw run.Wrong(
                        $"the source of a mount is not found, or .dockerignore excludes it: {mount.Source}");
            }

            IEnumerable<string> all = env.Concat(stage.Arguments.ProxyEnv);
            return await MakeAsync(
                key, stage, async () => await runStep.DoAsync(draft, run, all, mounts, build, ct), ct);
        }
        finally
        {
            foreach (Origin origin in origins) origin.Dispose();
        }
    }

    private async Task<BuiltLayer?> CopyAsync(CopyStep step, string from, StageState stage, CancellationToken ct)
    {
        StagedImage draft = stage.Draft;
        DateTimeOffset now = timeProvider.GetUtcNow();
        using Origin? origin = step.Paths.Count > 0 ? await OriginOfAsync(from, step.Paths, stage, ct) : null;
        List<CopySource> sources = [.. step.DocumentSources(now)];
        List<ArchiveTree> downloads = [];
        try
        {
            // A checksum tells the content, so the cache can answer before the download.
            if (step.Checksum.Length == 0) await DownloadAsync();
            if (origin is { IsSent: true }) sources.AddRange(step.SourcesIn(await origin.ReadAsync(), isSent: true));
            string files = await Task.Run(() => step.DigestOf(sources), ct);
            List<string> key = [draft.ChainId, .. step.Settings, files, step.Checksum, origin?.ChainId ?? ""];
            key.AddRange(step.Addresses.Select(static address => address.AbsolutePath));
            return await MakeAsync(key, stage, async () =>
            {
                if (step.Checksum.Length > 0) await DownloadAsync();
                if (origin is { IsSent: false })
                    sources.AddRange(step.SourcesIn(await origin.ReadAsync(), isSent: false));
                await workshop.StoreForStepAsync(draft, build.Lease, ct);
                return await layers.OfFilesAsync(
                    draft.ChainId, (layer, image) => step.Write(sources, directory, now, layer, image), build.Lease,
                    ct);
            }, ct);
        }
        finally
        {
            foreach (ArchiveTree download in downloads) download.Dispose();
        }

        async Task DownloadAsync()
        {
            foreach (Uri address in step.Addresses)
            {
                downloads.Add(await Download.GetAsync(address, step.Checksum, build.Request.DeniesLoopback, directory, timeProvider, ct));
                sources.Add(step.SourceOf(downloads[^1]));
            }
        }
    }

    /// <summary>A new directory belongs to the present USER. A directory that exists needs no layer.</summary>
    private Task<BuiltLayer?> MakeWorkingDirectoryAsync(StageState stage, CancellationToken ct)
    {
        StagedImage draft = stage.Draft;
        string path = draft.Settings.WorkingDirectory.Trim('/'), user = draft.Settings.UserName;
        return MakeAsync([draft.ChainId, "WORKDIR", path, user], stage, async () =>
        {
            await workshop.StoreForStepAsync(draft, build.Lease, ct);
            if (path.Length == 0
                || await layers.LookAsync(draft.ChainId, image => image.Look(path) is not null, build.Lease, ct))
                return null;
            return await layers.OfFilesAsync(draft.ChainId, (layer, image) =>
            {
                using LayerWriter writer =
                    new(layer, image.Look) { Now = timeProvider.GetUtcNow(), Owner = OwnerIn(image) };
                writer.MakeDirectory(path);
            }, build.Lease, ct);
        }, ct);

        (int, int)? OwnerIn(ImageView image)
        {
            try
            {
                return user.Length > 0 ? CopyStep.OwnerIn(image.Users, user) : null;
            }
            catch (RuntimeException)
            {
                return null; // a later step may bring the user
            }
        }
    }

    /// <param name="dependencies">Everything that determines the layer, which forms the cache key.</param>
    private Task<BuiltLayer?> MakeAsync(
        List<string> dependencies, StageState stage, Func<Task<BuiltLayer?>> makeAsync, CancellationToken ct)
    {
        // Steps for the node's own platform keep the keys that earlier releases gave them.
        if (plan.PlatformOf(stage.Index) is { } platform && platform != workshop.Own) dependencies.Add($"platform {platform}");

        // A step that the platforms share runs once even without the cache, or the next build would give another image.
        string step = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', dependencies))));
        if (stage.IsNew) build.NewSteps.TryAdd(step, plan.Wanted);
        return stage.IsNew && build.NewSteps[step] == plan.Wanted
            ? cache.MakeAsync(dependencies, makeAsync, ct)
            : cache.FindOrMakeAsync(
                dependencies, build, makeAsync, () => SayAsync("Waiting for another build that runs the same step", ct), ct);
    }

    /// <param name="IsNew">The steps of the stage are not taken from the cache.</param>
    private sealed record StageState(int Index, StagedImage Draft, BuildArguments Arguments, bool IsNew);

    /// <summary>The files of a context, or those of an image, which are read only if the cache misses.</summary>
    private sealed class Origin(string? chainId, Func<Task<ArchiveTree>> readAsync) : IDisposable
    {
        private ArchiveTree? _files;

        public Origin(ArchiveTree context) : this(null, () => Task.FromResult(context))
        {
        }

        /// <summary>Identifies the files of an image; null for a context.</summary>
        public string? ChainId => chainId;

        public bool IsSent => chainId is null;

        public async Task<ArchiveTree> ReadAsync() => _files ??= await readAsync();

        public void Dispose()
        {
            if (!IsSent) _files?.Dispose();
        }
    }
}
