using System.Globalization;

namespace Cluster.Client.Ssh;

/// <summary>Creates the hosts of one command, and closes their connections at its end.</summary>
internal sealed class SshHosts(CliContext context, SudoPassword sudo) : IAsyncDisposable
{
    /// <summary>The path of a Unix socket has about 100 bytes, and ssh appends 17 to it at first.</summary>
    private const int MaxDirectoryLength = 75;

    private readonly Dictionary<SshAddress, SshHost> _hosts = [];
    private readonly List<DaemonConnection> _managers = [];
    private DirectoryInfo? _sockets;

    /// <summary>Does not connect yet.</summary>
    public SshHost Get(SshAddress address)
    {
        if (_hosts.TryGetValue(address, out SshHost? known))
        {
            return known;
        }

        SshProgram ssh = new(context, address) { ControlPath = NewControlPath() };
        HostShell shell = new(address.ToString(), ssh.StartShell, sudo, context.Time);
        DaemonConnection daemon = DaemonConnection.Through(context, () => DaemonTunnel.CreateChannel(shell));
        return _hosts[address] = new SshHost(address, shell, daemon, ssh);
    }

    /// <summary>The machine that the command runs on. In a session of their own, its scripts outlast Ctrl-C.</summary>
    public SshHost Local(DaemonConnection daemon)
    {
        HostShell shell = new(
            "this machine",
            () => PipedProcess.Start(new("setsid", ["-w", "sh"])),
            sudo,
            context.Time
        );
        return new SshHost(address: null, shell, daemon, ssh: null);
    }

    /// <summary>Returns a connection to each manager of a context with an identity.</summary>
    public IReadOnlyList<DaemonConnection> OpenEachManager(DaemonConnection daemon)
    {
        IReadOnlyList<DaemonConnection> opened = daemon.OpenEachManager();
        _managers.AddRange(opened);
        return opened;
    }

    public async ValueTask DisposeAsync()
    {
        _managers.ForEach(static manager => manager.Dispose());
        foreach (SshHost host in _hosts.Values)
        {
            host.Daemon.Dispose();
        }

        await Task.WhenAll(_hosts.Values.Select(static host => host.DisconnectAsync()));
        _sockets?.Delete(recursive: true);
    }

    /// <summary>Returns null if ssh cannot share a connection here.</summary>
    private string? NewControlPath()
    {
        if (OperatingSystem.IsWindows())
        {
            return null;
        }

        _sockets ??= Directory.CreateTempSubdirectory("cluster-");
        string directory = _sockets.FullName;
        bool isLiteral = directory.All(static c => char.IsAsciiLetterOrDigit(c) || c is '/' or '-' or '_' or '.');
        return isLiteral && directory.Length <= MaxDirectoryLength
            ? Path.Combine(directory, _hosts.Count.ToString(CultureInfo.InvariantCulture))
            : null;
    }
}
