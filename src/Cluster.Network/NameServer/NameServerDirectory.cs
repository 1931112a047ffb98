using System.Globalization;

namespace Cluster.Network.NameServer;

/// <summary>
/// The directory in which clusterd finds its name server. Each name server listens on a socket that is named after its
/// process id, and the link <c>current</c> points to the socket of the one that is in charge.
/// </summary>
internal sealed class NameServerDirectory(string runDirectory)
{
    private readonly string _path = Path.Combine(runDirectory, "dns");

    /// <summary>Holds what name servers print when they crash.</summary>
    public string LogFile => Path.Combine(_path, "log");

    private string Link => Path.Combine(_path, "current");

    /// <summary>Only root may enter it: whoever connects gets the sockets of all tasks.</summary>
    public void Create() =>
        Directory.CreateDirectory(_path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    public string SocketOf(int processId) => Path.Combine(_path, processId.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns the process id of the name server in charge, which may have died, or null.</summary>
    public int? ReadCurrent() =>
        int.TryParse(new FileInfo(Link).LinkTarget, CultureInfo.InvariantCulture, out int processId) ? processId : null;

    /// <summary>Puts a name server in charge, in one step, and removes the socket of its predecessor.</summary>
    public void SetCurrent(int processId)
    {
        int? previous = ReadCurrent();
        string next = Link + ".new";
        File.Delete(next);
        File.CreateSymbolicLink(next, processId.ToString(CultureInfo.InvariantCulture));
        File.Move(next, Link, overwrite: true);
        if (previous is { } other && other != processId)
        {
            File.Delete(SocketOf(other));
        }
    }

    /// <summary>Leaves no name server in charge.</summary>
    public void ClearCurrent()
    {
        if (ReadCurrent() is { } processId)
        {
            File.Delete(Link);
            File.Delete(SocketOf(processId));
        }
    }
}
