using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Cli.Build;
using Cluster.Cli.Git;
using Cluster.Cli.Services.Flags;
using Cluster.Client.Routes;
using Cluster.Client.Services;
using Cluster.Client.Stacks;
using Cluster.Compose;
using Cluster.Compose.Build;
using Cluster.Compose.Routes;
using Grpc.Core;
using FeatureLevels = Cluster.Model.FeatureLevels;
using GitSource = Cluster.Model.Git.GitSource;
using PinnedImage = Cluster.Model.Specs.PinnedImage;
using StackSpec = Cluster.Model.Specs.StackSpec;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack deploy</c>: reads the file, has the managers deploy it in one step, then waits for their verdict.
/// With <c>--git</c> it only stores the source, and the leader runs this command for each commit.
/// </summary>
internal sealed class StackDeployCommand : CliCommand
{
    private readonly DeployResult _result = new();
    private readonly Option<string[]> _file = StackFile.CreateOption();
    private readonly Option<string[]> _variables = StackFile.CreateVariablesOption();
    private readonly Option<string[]> _profiles;
    private readonly Option<bool> _build;
    private readonly Option<bool> _prune;
    private readonly Option<bool> _snapshot;
    private readonly Option<bool> _stopTraefik;
    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _quiet;
    private readonly Option<string> _resolveImage;
    private readonly GitSourceFlags _git = new();
    private readonly Option<ulong> _gitAttempt = new(GitSyncOptions.AttemptFlag) { Hidden = true };
    private readonly Argument<string?> _stack;

    public StackDeployCommand(CliContext context)
        : base(context, "deploy", "Deploy or update a stack from a Compose file, such as: cluster stack deploy -c stack.yml app", "up")
    {
        Add(_file);
        Add(_variables);
        _profiles = Texts("--profile", "Deploy services of this profile too (also: COMPOSE_PROFILES)");
        _build = Switch("--build", "Build the images of all services with 'build' first, on this manager or through the context");
        _prune = Switch("--prune", "Remove services and other objects that are no longer in the file");
        _snapshot = Switch("--snapshot", "Take a snapshot of the stack's local volumes first, for 'stack rollback --with-data'");
        _stopTraefik = Switch("--stop-traefik", "Deploy the stack's Traefik without tasks and ports, before 'route config --traefik-labels'");
        _dryRun = Switch("--dry-run", "Show what would change, without applying it");
        _detach = Switch("--detach", "Do not wait until the services are running", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        FormatsResult("{{.Revision}} {{.Outcome}}", _result.ToJson);
        _stack = Added(new Argument<string?>("STACK") { Description = "Stack name (default: from the file)", Arity = ArgumentArity.ZeroOrOne });
        _resolveImage = Text(
            "--resolve-image", "When to resolve image digests at the registry: always (default), changed (only changed image names), never");
        _resolveImage.AcceptOnlyFromAmong("always", "changed", "never");
        foreach (Option option in _git.Options) Add(option);
        Add(_gitAttempt);
        NoteRegistryAuth();
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        _result.Name = flags.GetValue(_stack) ?? "";
        if (_git.Read(flags, Context, [_dryRun, _stopTraefik, _resolveImage, _gitAttempt]) is { } source)
        {
            await FollowAsync(source, flags, daemon, ct);
        }
        else if (flags.GetValue(_gitAttempt) != 0)
        {
            await DeployCheckoutAsync(flags, daemon, ct);
        }
        else
        {
            ComposeResult file =
                StackFile.Read(Context, flags.GetValue(_file), flags.GetValue(_stack), flags.GetValue(_profiles) ?? [], flags.GetValue(_variables));
            await DeployFileAsync(await StopTraefikAsync(file, flags, daemon, ct), flags.GetValue(_prune), flags, daemon, ct);
        }
    }

    private async Task FollowAsync(GitSource source, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        source = source with
        {
            Files = [.. flags.GetValue(_file) ?? []],
            VariableFiles = [.. flags.GetValue(_variables) ?? []],
            Profiles = [.. flags.GetValue(_profiles) ?? []],
            Prunes = flags.GetValue(_prune),
            TakesSnapshots = flags.GetValue(_snapshot),
        };

        // Checked here too, so that a URL with a password is not even sent.
        if (Model.Git.GitSourceValidator.Validate(source) is { } error) throw new CliException(error.Message);

        if (source.TakesSnapshots) await daemon.RequireFeatureLevelAsync(FeatureLevels.Fourth, "--snapshot cannot be used with --git", ct);
        FollowGitRequest request = new() { Stack = StackName(flags), Source = source.ToProto() };
        Stack stack = await daemon.ChangeAsync(
            id => daemon.Git.FollowGitAsync(new FollowGitRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
        _result.Outcome = Model.Objects.ReleaseState.Deploying;
        await Output.WriteLineAsync($"stack {stack.Name} follows {GitText.Describe(source)}");
        if (Model.Git.GitUrl.Parse(source.Url).Value is { IsSsh: false, IsHttps: false } url)
            await Context.Error.WriteLineAsync($"warning: {url.Scheme}:// does not verify the server: use SSH or HTTPS outside a trusted network");
        if (flags.GetValue(_detach)) return;
        await new GitSyncWaiter(daemon, Context, flags.GetValue(_quiet)) { Result = _result }.WaitAsync(stack, flags.GetValue(_timeout), ct);
    }

    private async Task DeployCheckoutAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            GitCheckout checkout = await GitCheckout.OpenAsync(daemon, StackName(flags), ct);
            ComposeResult file = await StopTraefikAsync(checkout.Read(Context, StackName(flags)), flags, daemon, ct);
            checkout.CheckServices(file.Stack!);
            await DeployFileAsync(file, checkout.Prunes, flags, daemon, ct);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
            || e.Reason() is Model.ErrorReasons.NotYet or Model.ErrorReasons.StackLocked)
        {
            throw new CliException(RpcErrorText.Of(e), GitSyncOptions.TransientExitCode);
        }
    }

    private string StackName(ParseResult flags) =>
        flags.GetValue(_stack) ?? throw new CliException("--git needs the stack's name as an argument");

    /// <summary>Also prints the file's warnings, of which some do not apply to a stopped Traefik.</summary>
    private async Task<ComposeResult> StopTraefikAsync(ComposeResult file, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        file = file with { Stack = await TraefikStacks.WithoutTraefikAsync(daemon, Context, file.Stack!, flags.GetValue(_stopTraefik), ct) };
        if (file.Stack!.Services.Any(StoppedTraefiks.HasBindMounts))
        {
            var others = (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.Spec.ToModel());
            file = StoppedTraefiks.ReadMounts(file, others, Context.Error.WriteLine);
        }

        return StackFile.Warn(Context, file);
    }

    private async Task DeployFileAsync(ComposeResult file, bool prunes, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        _result.Name = file.Stack!.Name;
        file = await StackBuilder.RenameIfCloneAsync(daemon, file, flags.GetValue(_build), ct);
        Dictionary<string, string> built = await BuildAsync(file, prunes, flags, daemon, ct);
        StackSpec spec = await PinAsync(Context, file, built, flags.GetValue(_resolveImage), daemon, ct);
        DeployStackRequest request = new() { Spec = spec.ToProto(), Prune = prunes, DryRun = flags.GetValue(_dryRun) };
        request.GitAttempt = flags.GetValue(_gitAttempt);
        if (request.GitAttempt != 0) GitCheckout.RequireDigests(spec);
        request.TakeSnapshot = flags.GetValue(_snapshot);
        DeployStackResponse response = await daemon.DeployAsync(request, ct);
        if (!request.DryRun) _result.Begin(response.Stack);
        _result.Snapshot = response.Snapshot;
        _result.Changes = [.. StackDifference.Of(response)];
        string saved = request.DryRun ? "would take a snapshot" : $"took snapshot {response.Snapshot?.Name}";
        foreach (SnapshotVolume volume in response.Snapshot?.Volumes ?? [])
            await Output.WriteLineAsync($"{saved} of volume {volume.Name} on {volume.Node}");
        foreach (StackDifference change in _result.Changes)
        {
            await Output.WriteLineAsync(request.DryRun ? DescribePlan(change) : Describe(change));
            foreach (string field in change.Fields) await Output.WriteLineAsync("  " + field);
            if (request.DryRun && change is { Action: StackAction.Updated, Member: StackMember.Service, Changes.Count: 0 }
                && (await daemon.GetServiceAsync(change.Name, ct)).Service.ToModel().Update
                    is { IsPaused: true, IsPausedOnRequest: false })
            {
                _result.ResumedUpdates.Add(change.Name);
                await Output.WriteLineAsync("  no changes, but its paused update would resume");
            }
        }

        if (response.Changes.Count == 0) await Output.WriteLineAsync($"stack {spec.Name} is up to date");
        await Output.FlushAsync(ct);
        await GitText.NotePauseAsync(Context, response.Stack);
        if (!request.DryRun && response.Changes.Count > 0 && response.Stack.Release is { PrunesLeftovers: true } release)
            await Context.Error.WriteLineAsync($"note: {string.Join(", ", release.Leftovers)} will keep running until the release has succeeded");
        await daemon.RemarkAsync(response.Warnings, response.Notes);
        if (request.DryRun || flags.GetValue(_detach)) return;
        string[] deployed = [.. spec.Services.Select(static service => service.Name)];
        ReleaseWaiter waiter = new(daemon, Context, flags.GetValue(_quiet))
        {
            Names = deployed,
            Result = _result,
            Advise = () => AdviseRollbackAsync(response, daemon, ct),
        };
        await waiter.WaitAsync(response.Stack, flags.GetValue(_timeout), ct);
        IEnumerable<Service> services = (await daemon.ListStackServicesAsync(response.Stack, ct)).Select(static row => row.Service);
        await ClosedPorts.WarnAsync(
            daemon, Context, [.. services.Where(service => deployed.Contains(service.Spec.Name)).Select(static service => service.ToModel())], ct);
        await Images.ImageCopyReport.WaitAsync(daemon, Context, [.. spec.Services], ct);
    }

    /// <summary>Returns null after the first deployment, and if all that this one changed has rolled back by itself.</summary>
    private static async Task<string?> AdviseRollbackAsync(DeployStackResponse deployed, DaemonConnection daemon, CancellationToken ct)
    {
        if (deployed.Stack.Revision is not { Number: > 1 }) return null;
        if (deployed.Stack.Snapshots.Any(snapshot => snapshot.Revision == deployed.Stack.Revision.Number - 1))
            return $"'cluster stack rollback {deployed.Stack.Name}' rolls back the whole deployment, and --with-data also its volumes";
        HashSet<(StackMember, string)> rolledBack =
        [
            .. (await daemon.ListStackServicesAsync(deployed.Stack, ct)).Select(static row => row.Service)
                .Where(static service => service.Update?.State == UpdateState.RollbackCompleted)
                .Select(static service => (StackMember.Service, service.Spec.Name)),
        ];
        bool isUndone = deployed.Changes.Count > 0 && deployed.Changes.All(change => rolledBack.Contains((change.Member, change.Name)));
        return isUndone ? null : $"'cluster stack rollback {deployed.Stack.Name}' rolls back the whole deployment";
    }

    /// <returns>For each image that comes from a build, its name with its digest.</returns>
    private async Task<Dictionary<string, string>> BuildAsync(
        ComposeResult file, bool prunes, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        StackBuilder builder = new(Context, daemon, flags.GetValue(_quiet));
        (List<ComposeBuild> builds, Dictionary<string, string> images) =
            await builder.PlanAsync(file.Builds, flags.GetValue(_build), ct);
        _result.Builds.AddRange(builds.Select(static build => build.Image));
        if (flags.GetValue(_dryRun))
        {
            foreach (string image in _result.Builds) await Output.WriteLineAsync($"would build image {image}");

            // The result of a build is unknown, so the comparison assumes the image that the service has.
            IEnumerable<Service> services =
                builds.Count == 0 ? [] : (await daemon.ListServicesAsync(ct)).Select(row => row.Service);
            foreach (Service service in services)
            {
                string image = service.Spec.Container.Image;
                if (builds.Find(build => build.Service == service.Spec.Name) is { } build
                    && image.StartsWith(FamiliarOf(build) + "@", StringComparison.Ordinal)) images[build.Image] = image;
            }

            return images;
        }

        // Builds take minutes: a stack that the managers would refuse is refused before them.
        DeployStackRequest trial =
            new() { Spec = file.Stack!.ToProto(), Prune = prunes, DryRun = true };
        if (builds.Count > 0) await daemon.DeployAsync(trial, ct);
        foreach (ComposeBuild build in builds)
        {
            images[build.Image] = $"{FamiliarOf(build)}@{await builder.BuildAsync(build, ct)}";
        }

        return images;
    }

    public static string FamiliarOf(ComposeBuild build) => ImageReference.Parse(build.Image).Value.Familiar;

    /// <summary>
    /// A built image always gets its digest. No registry is asked for a name that only a build gives.
    /// </summary>
    public static async Task<StackSpec> PinAsync(
        CliContext context, ComposeResult file, Dictionary<string, string> built, string? resolve, DaemonConnection daemon,
        CancellationToken ct)
    {
        StackSpec spec = file.Stack!;
        Dictionary<string, string> asked = spec.Services
            .SelectMany(static service => service.Container.Images()).Distinct()
            .Where(image => built.ContainsKey(image)
                || (resolve is not "never" && !file.Builds.Any(build => !build.IsNamed && build.Image == image)))
            .ToDictionary(
                static image => image, image => built.GetValueOrDefault(image, image), StringComparer.Ordinal);
        if (asked.Count == 0) return spec;
        IReadOnlyDictionary<string, PinnedImage> found =
            await ImagePins.GetAsync(
                daemon, context.Error.WriteLine, asked.Values, preferKnown: resolve is "changed", ct);
        Dictionary<string, PinnedImage> pins = asked.ToDictionary(static pair => pair.Key, pair => found[pair.Value]);
        spec = spec with { Services = [.. spec.Services.Select(service => service.WithImages(pins))] };
        var unasked = spec.Services.Where(service =>
            file.Builds.Any(build => build.Service == service.Name && build is { Platforms: [], ListedPlatforms: [] }
                && built.ContainsKey(build.Image)));
        foreach (string line in await Explanations.PlatformText.DescribeBuiltAsync(daemon, unasked, areBuilt: true, ct))
            await context.Error.WriteLineAsync($"warning: {line}");
        return spec;
    }

    public static string Describe(StackDifference change) => $"{change.Action.ToString().ToLowerInvariant()} {NameOf(change)}";

    private static string DescribePlan(StackDifference change)
    {
        string verb = change.Action switch { StackAction.Created => "create", StackAction.Updated => "update", _ => "remove" };
        return $"would {verb} {NameOf(change)}";
    }

    private static string NameOf(StackDifference change) => $"{change.Member.ToString().ToLowerInvariant()} {change.Name}";
}
