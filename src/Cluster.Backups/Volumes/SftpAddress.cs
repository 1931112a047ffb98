using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>The server of an SFTP repository, in either of restic's notations.</summary>
internal sealed partial record SftpAddress(string User, string Host, int Port)
{
    public const string Prefix = "sftp:";

    private const int DefaultPort = 22;

    /// <summary>
    /// Accepts only the pinned host keys, never prompts, and gives up on a silent server. The engine writes the two
    /// files. Errors go to a third, because restic can lose the output of an ssh that ends at once.
    /// </summary>
    public string SshCommand =>
        "ssh -F /dev/null -i /tmp/key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes "
        + $"-o UserKnownHostsFile=/tmp/known_hosts -o HostKeyAlias={BackupJobLayout.HostKeyAlias} -o UpdateHostKeys=no "
        + $"-E /tmp/{BackupJobLayout.SshErrorsFile} "
        + "-o ConnectTimeout=20 -o ServerAliveInterval=30 -o ServerAliveCountMax=10 "
        + string.Create(CultureInfo.InvariantCulture, $"-p {Port} -l {User} {Host} -s sftp");

    public static SftpAddress Parse(string address)
    {
        Match match = address.StartsWith(Prefix + "//", StringComparison.Ordinal)
            ? UrlForm().Match(address)
            : ShortForm().Match(address);
        Group portText = match.Groups["port"];
        int port = portText.Success ? int.Parse(portText.Value, CultureInfo.InvariantCulture) : DefaultPort;
        if (!match.Success || port is 0 or > ushort.MaxValue)
        {
            throw new CliException(
                $"'{address}' is not a valid SFTP repository: give sftp:USER@SERVER:/PATH, "
                    + "or sftp://USER@SERVER:PORT//PATH"
            );
        }

        return new SftpAddress(match.Groups["user"].Value, match.Groups["host"].Value, port);
    }

    [GeneratedRegex(@"^sftp:(?<user>\w[\w.-]*)@(?<host>\w[\w.-]*):.+$")]
    private static partial Regex ShortForm();

    [GeneratedRegex(
        @"^sftp://(?<user>\w[\w.-]*)@((?<host>\w[\w.-]*)|\[(?<host>[0-9a-fA-F:.]+)\])(:(?<port>[0-9]{1,5}))?/.+$"
    )]
    private static partial Regex UrlForm();
}
