using Cluster.Rpc;

namespace Cluster.Client.Ssh;

/// <summary>Reaches the local socket of a host's daemon through the host's shell.</summary>
internal static class DaemonTunnel
{
    /// <summary>The hidden command that connects standard input and output to the daemon.</summary>
    public const string Verb = "dial-stdio";

    /// <summary>The relay prints this line when it has connected. All later bytes are the daemon's.</summary>
    public const string Connected = "connected";

    /// <summary>
    /// Release 0.1.0 has no <c>dial-stdio</c>. It exists only as a Debian package, so its hosts have perl-base, which
    /// dpkg treats as essential. One process copies each direction, because a write may block.
    /// </summary>
    private const string Script = $$"""
        command -v cluster >/dev/null || { echo "the package cluster is not installed" >&2; exit 1; }
        if cluster {{Verb}} --help >/dev/null 2>&1; then
            exec {{HostShell.Cli}} {{Verb}}
        fi
        exec perl -MIO::Socket::UNIX -e '
            my $daemon = IO::Socket::UNIX->new(Peer => $ARGV[0]) or die "clusterd does not respond at $ARGV[0]: $!\n";
            sub copy {
                my ($from, $to) = @_;
                while (sysread $from, my $data, 65536) { print $to $data or last }
            }
            $| = 1;
            print "{{Connected}}\n";
            my $child = fork // die "fork: $!\n";
            if ($child) { copy($daemon, \*STDOUT); kill "TERM", $child }
            else { copy(\*STDIN, $daemon); shutdown $daemon, 2 }
        ' "$socket"
        """;

    /// <summary>Leaves time for a passphrase or a second factor.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMinutes(2);

    /// <param name="shell">The host.</param>
    /// <param name="first">An open connection to use before any new one, or null.</param>
    public static RpcChannel CreateChannel(HostShell shell, Stream? first = null) =>
        new(
            new RpcChannelOptions
            {
                Address = RpcAddress.Relayed(shell.Name),
                Dial = async ct => Interlocked.Exchange(ref first, null) ?? await RedialAsync(shell, ct),
                ConnectTimeout = ConnectTimeout,
            }
        );

    /// <exception cref="CliException">The host or its daemon does not respond.</exception>
    public static async Task<Stream> DialAsync(HostShell shell, CancellationToken ct)
    {
        ScriptProcess relay = await shell.StartAsync(Script, Privilege.DaemonSocket, ct);
        try
        {
            if (await relay.SkipPastAsync(Connected, ct))
            {
                return new ScriptStream(relay);
            }

            ScriptResult result = new(await relay.WaitAsync(ct), "", relay.Errors);
            throw new CliException($"{shell.Name}: {WithoutPrefix(result.Reason, "cluster: ")}");
        }
        catch
        {
            relay.Dispose();
            throw;
        }
    }

    /// <summary>The channel puts the host's name before the message itself.</summary>
    private static async Task<Stream> RedialAsync(HostShell shell, CancellationToken ct)
    {
        try
        {
            return await DialAsync(shell, ct);
        }
        catch (CliException e)
        {
            throw new IOException(WithoutPrefix(e.Message, $"{shell.Name}: "));
        }
    }

    private static string WithoutPrefix(string text, string prefix) =>
        text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..] : text;
}
