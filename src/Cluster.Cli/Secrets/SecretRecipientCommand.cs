using Cluster.Api.V1;

namespace Cluster.Cli.Secrets;

/// <summary><c>secret recipient</c>: prints the public key to which secrets are encrypted, or replaces it.</summary>
internal sealed class SecretRecipientCommand : CliCommand
{
    private const string BackupNote =
        "note: the cluster has a new key, which earlier backups lack: make a backup with 'cluster backup create'";

    private readonly Option<bool> _all;
    private readonly Option<bool> _rotate;
    private readonly Option<bool> _retire;
    private readonly Option<string> _stack;

    public SecretRecipientCommand(CliContext context)
        : base(context, "recipient", "Print the cluster's age recipient: the public key for encrypted secrets")
    {
        _all = Switch("--all", "Also print the previous recipients, whose files are still accepted", "-a");
        _rotate = Switch("--rotate", "Create a new recipient; files for the previous ones are still accepted");
        _retire = Switch("--retire-previous", "Delete the keys of the previous recipients, and refuse their files");
        _stack = Text("--stack", "Print the recipient of this stack, whose files no other stack can use");
        FormatsReport("{{.Recipient}}");
    }

    /// <summary>Returns the cluster's recipients, with the current one first.</summary>
    public static async Task<SecretRecipients> ReadAsync(
        CliContext context,
        DaemonConnection daemon,
        string? stack,
        CancellationToken ct
    )
    {
        SecretRecipients response = await daemon.CallAsync(() =>
            daemon.Control.GetSecretRecipientsAsync(new() { Stack = stack ?? "" }, daemon.Soon(ct))
        );
        if (response.Created)
        {
            await context.Error.WriteLineAsync(BackupNote);
        }

        return response;
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string? stack = flags.GetValue(_stack);
        if (stack is not null && (flags.GetValue(_rotate) || flags.GetValue(_retire)))
        {
            throw new CliException("the recipients of all stacks change with the cluster's: leave --stack out");
        }

        SecretRecipients response = (flags.GetValue(_rotate), flags.GetValue(_retire)) switch
        {
            (true, true) => throw new CliException(
                "give --rotate first, then encrypt your files again, and then give --retire-previous"
            ),
            (true, false) => await RotateAsync(daemon, ct),
            (false, true) => await RetireAsync(daemon, ct),
            _ => await ReadAsync(Context, daemon, stack, ct),
        };
        foreach (
            (int index, string recipient) in response.Recipients.Take(flags.GetValue(_all) ? int.MaxValue : 1).Index()
        )
        {
            await Report.WriteAsync(new() { ["Recipient"] = recipient, ["Current"] = index == 0 }, recipient);
        }
    }

    private static Task<SecretRecipients> RetireAsync(DaemonConnection daemon, CancellationToken ct) =>
        daemon.ChangeAsync(
            id => daemon.Control.RetireSecretRecipientsAsync(new() { RequestId = id }, daemon.Soon(ct)),
            ct
        );

    private async Task<SecretRecipients> RotateAsync(DaemonConnection daemon, CancellationToken ct)
    {
        SecretRecipients response = await daemon.ChangeAsync(
            id => daemon.Control.RotateSecretRecipientAsync(new() { RequestId = id }, daemon.Soon(ct)),
            ct
        );
        await Context.Error.WriteLineAsync(BackupNote);
        return response;
    }
}
