using System.Text.RegularExpressions;
using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Import.Data;

/// <summary>How the two sides of one run of rsync have ended. The sender also prints the receiver's messages.</summary>
internal sealed partial record RsyncOutcome(ScriptResult Sender, SyncEnd Receiver)
{
    private const int SomeFilesFailed = 23;
    private const int SomeFilesVanished = 24;

    public bool IsComplete => Sender.ExitCode == 0 && Receiver.ExitCode == 0;

    /// <summary>Whether rsync has only missed files that were removed, replaced or truncated while it read them.</summary>
    public bool MissedOnlyChangingFiles =>
        Sender.ExitCode switch
        {
            SomeFilesVanished => true,
            SomeFilesFailed => ShellText
                .Lines(Sender.Errors)
                .Where(static line => line.StartsWith("rsync: ", StringComparison.Ordinal))
                .All(static line => ChangingFileError().IsMatch(line)),
            _ => false,
        };

    public string Reason
    {
        get
        {
            int exitCode = Sender.ExitCode == 0 ? Receiver.ExitCode : Sender.ExitCode;
            return new ScriptResult(exitCode, "", $"{Sender.Errors}\n{Receiver.Errors}").Reason;
        }
    }

    /// <summary>ENOENT, ENOTDIR, EISDIR, ELOOP and ENODATA, and EINVAL for what is no longer a link.</summary>
    [GeneratedRegex(@"\((2|20|21|40|61)\)$|readlink.*\(22\)$")]
    private static partial Regex ChangingFileError();
}
