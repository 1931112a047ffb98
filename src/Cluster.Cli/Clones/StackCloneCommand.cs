using Cluster.Api.V1;
using Cluster.Cli.Stacks;
using Cluster.Client.Clones;
using Cluster.Client.Stacks;
using Cluster.Compose;
using Grpc.Core;

namespace Cluster.Cli.Clones;

/// <summary><c>stack clone</c>: asks the leader for a clone, and waits for it.</summary>
internal sealed class StackCloneCommand : CliCommand
{
    private readonly CloneResult _result = new();
    private readonly CloneFileFlags _file;
    private readonly Option<string[]> _routes;
    private readonly Option<string> _ttl;
    private readonly Option<bool> _outbound;
    private readonly Option<string[]> _networks;
    private readonly Option<string[]> _binds;
    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _detach;
    private readonly Option<bool> _quiet;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string> _source;
    private readonly Argument<string> _name;

    public StackCloneCommand(CliContext context)
        : base(
            context,
            "clone",
            "Make an isolated copy of a stack with its data, such as: cluster stack clone prod try"
        )
    {
        _file = new CloneFileFlags(context);
        Array.ForEach(_file.Options, Add);
        _routes = Texts(
            "--route",
            "Serve the clone under a host name: HOST, PRODUCTION-HOST=HOST or SERVICE=HOST[,option...]"
        );
        _ttl = Text("--ttl", "Remove the clone with its volumes after this time, such as 2h");
        _outbound = Switch(
            "--allow-outbound",
            "Allow connections to the outside, including mail servers and the published ports of production"
        );
        _networks = Texts("--allow-network", "Keep the services on this shared network");
        _binds = Texts("--allow-bind", "Keep the bind mounts of this host path, read-only");
        _dryRun = Switch("--dry-run", "Show what would be copied and left out, without cloning");
        _detach = Switch("--detach", "Do not wait until the services are running", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        FormatsResult("{{.Outcome}} {{json .Routes}}", _result.ToJson);
        _source = One("STACK", "Stack name, id or id prefix");
        _name = One("CLONE", "Name of the new stack");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CreateCloneRequest request = ReadRequest(flags);
        _result.Name = request.Name;
        ComposeResult? file = _file.Read(flags, request.Name);
        request.Changed = file?.Stack!.ToProto();
        request.Source = (await daemon.GetStackAsync(flags.GetRequiredValue(_source), ct)).Name;
        _result.Source = request.Source;

        // Builds take minutes: a clone that the managers would refuse is refused before them.
        _result.Take(await PendingClone.CreateAsync(daemon, new(request) { DryRun = true }, ct));
        foreach (string note in _result.Notes)
        {
            await Context.Error.WriteLineAsync($"note: {note}");
        }

        if (flags.GetValue(_dryRun))
        {
            await WriteMembersAsync("would create");
            return;
        }

        if (file is not null)
        {
            request.Changed = (await _file.BuildAsync(file, flags, daemon, flags.GetValue(_quiet), ct)).ToProto();
        }

        Stack stack = (await PendingClone.CreateAsync(daemon, request, ct)).Stack;
        _result.Begin(stack);
        _result.ExpiresAt = new(stack.CloneInfo.ExpiresAtTicks);
        await WriteMembersAsync("created");
        string end =
            request.TtlTicks == 0
                ? $"'cluster stack rm {stack.Name}' removes it"
                : $"it expires at {HumanText.Minute(_result.ExpiresAt)}";
        await Output.WriteLineAsync($"stack {stack.Name} is a clone of {request.Source}; {end}");
        await Output.FlushAsync(ct);
        if (!flags.GetValue(_detach))
        {
            ReleaseWaiter waiter = new(daemon, Context, flags.GetValue(_quiet))
            {
                Result = _result,
                Advise = () => Task.FromResult<string?>($"the clone stays for inspection, and {end}"),
            };
            await waiter.WaitAsync(stack, flags.GetValue(_timeout), ct);
        }
    }

    private static TimeSpan ParseTtl(string? text)
    {
        if (text is null)
        {
            return TimeSpan.Zero;
        }

        return GoDuration.Parse(text) is { IsOk: true, Value: { Ticks: > 0 } ttl }
            ? ttl
            : throw new CliException($"--ttl: '{text}' is not a duration such as 30m or 48h");
    }

    private CreateCloneRequest ReadRequest(ParseResult flags) =>
        new()
        {
            Name = flags.GetRequiredValue(_name),
            TtlTicks = ParseTtl(flags.GetValue(_ttl)).Ticks,
            Routes = { flags.GetValue(_routes) ?? [] },
            CopyVolumes = true,
            Prune = _file.Prunes(flags),
            Allowances = new()
            {
                Outbound = flags.GetValue(_outbound),
                Networks = { (flags.GetValue(_networks) ?? []).Distinct() },
                Binds = { flags.GetValue(_binds) ?? [] },
            },
        };

    private async Task WriteMembersAsync(string verb)
    {
        foreach (string member in _result.Members)
        {
            await Output.WriteLineAsync($"{verb} {member}");
        }
    }
}
