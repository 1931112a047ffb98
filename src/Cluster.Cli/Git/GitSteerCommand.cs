using Cluster.Api.V1;
using Cluster.Client.Stacks;

namespace Cluster.Cli.Git;

/// <summary><c>stack git sync</c>, <c>resume</c>, <c>pause</c> and <c>unfollow</c>.</summary>
internal sealed class GitSteerCommand : CliCommand
{
    private readonly GitAction _action;
    private readonly Argument<string> _stack;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();

    private readonly Option<bool> _prune = new("--prune")
    {
        Description = "Remove services and other objects that are no longer in the file, this once",
    };

    private readonly Option<bool> _detach = new("--detach", "-d") { Description = "Do not wait for the sync" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "Suppress progress output" };

    private GitSteerCommand(CliContext context, GitAction action, string name, string description)
        : base(context, name, description)
    {
        _action = action;
        if (Syncs)
        {
            Add(_prune);
            Add(_detach);
            Add(_timeout);
            Add(_quiet);
        }

        _stack = One("STACK", "Stack name, id or id prefix");
    }

    private bool Syncs => _action is GitAction.Sync or GitAction.Resume;

    public static Command[] CreateAll(CliContext context) =>
        [
            new GitSteerCommand(
                context,
                GitAction.Sync,
                "sync",
                "Deploy the newest commit now, which also undoes drift"
            ),
            new GitSteerCommand(context, GitAction.Pause, "pause", "Deploy no commits until 'resume'"),
            new GitSteerCommand(context, GitAction.Resume, "resume", "End a pause, and deploy the newest commit"),
            new GitSteerCommand(context, GitAction.Unfollow, "unfollow", "Stop following Git; the stack keeps running"),
        ];

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        SteerGitRequest request = new()
        {
            StackId = stack.Id,
            Action = _action,
            Prune = Syncs && flags.GetValue(_prune),
        };
        Stack changed = await daemon.ChangeAsync(
            id => daemon.Git.SteerGitAsync(new SteerGitRequest(request) { RequestId = id }, daemon.Soon(ct)),
            ct
        );
        if (!Syncs || flags.GetValue(_detach))
        {
            await Output.WriteLineAsync(changed.Name);
            return;
        }

        await new GitSyncWaiter(daemon, Context, flags.GetValue(_quiet)).WaitAsync(
            changed,
            flags.GetValue(_timeout),
            ct
        );
    }
}
