using Cluster.Cli.Ssh;
using Cluster.Client.Ssh;
using Cluster.Setup.Maintenance;

namespace Cluster.Cli.Maintenance;

/// <summary>The flags that <c>upgrade</c> and <c>node reboot</c> share.</summary>
internal sealed class MaintenanceFlags
{
    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Run the checks and print the plan, but change nothing",
    };

    private readonly Option<bool> _acceptDegraded = new(HealthBaseline.AcceptFlag)
    {
        Description = "Continue although an earlier attempt left services degraded, or a node fails 'cluster doctor'",
    };

    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();

    public MaintenanceFlags(Command command)
    {
        _timeout.Description = "Maximum time to wait for a node, or for services to recover (default: 10m)";
        command.Add(_dryRun);
        command.Add(_acceptDegraded);
        command.Add(_timeout);
        command.Add(SudoPasswordFile);
    }

    public Option<string> SudoPasswordFile { get; } = SshFlags.CreateSudoPassword();

    public bool IsDryRun(ParseResult flags) => flags.GetValue(_dryRun);

    public bool AcceptsDegraded(ParseResult flags) => flags.GetValue(_acceptDegraded);

    public TimeSpan Timeout(ParseResult flags)
    {
        TimeSpan timeout = flags.GetValue(_timeout) ?? Polling.DefaultTimeout;
        return timeout > TimeSpan.Zero ? timeout : throw new CliException("--timeout must be greater than zero");
    }

    public async Task<SshHosts> CreateHostsAsync(CliContext context, ParseResult flags, CancellationToken ct) =>
        new(context, await SudoPassword.ReadAsync(context, flags.GetValue(SudoPasswordFile), ct));
}
