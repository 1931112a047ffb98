using Cluster.Containers.Spec;

namespace Cluster.Containers.Files;

/// <summary>
/// Manages a task's small files that are mounted into its container, such as /etc/hosts. They are recreated with the
/// container.
/// </summary>
internal sealed class EtcFiles(string directory)
{
    public const string OutputPipe = ".out";

    /// <summary>The name prefix of exec processes.</summary>
    public const string CommandPrefix = "exec-";

    private const string HostnameFile = "hostname", HostsFileName = "hosts", ResolverFileName = "resolv.conf";

    /// <summary>The files' paths inside containers.</summary>
    public static readonly string[] Places = [.. ((string[])[HostnameFile, HostsFileName, ResolverFileName]).Select(PlaceOf)];

    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public string PathOf(TaskId taskId) => Path.Combine(directory, taskId.ToString());

    /// <summary>Returns an empty directory on which an image's root can be mounted for inspection.</summary>
    public string MountPoint(TaskId taskId) => Path.Combine(PathOf(taskId), "root");

    /// <summary>Returns the file for a health check's output.</summary>
    public string CheckOutput(TaskId taskId, string kind) => Path.Combine(PathOf(taskId), kind);

    /// <summary>Returns the path prefix of a process's pipes.</summary>
    public string Pipes(TaskId taskId, string process) => Path.Combine(PathOf(taskId), process);

    /// <summary>
    /// Creates a pipe that keeps standard input open: the shim holds both ends, and nothing writes to it.
    /// </summary>
    public string MakeInput(TaskId taskId)
    {
        string path = Path.Combine(PathOf(taskId), "stdin");
        if (!File.Exists(path)) Interop.MakePipe(path);
        return path;
    }

    /// <summary>Returns the task's exec processes that have pipes.</summary>
    public IReadOnlyList<string> CommandsWithPipes(TaskId taskId) => Directory.Exists(PathOf(taskId))
        ? [.. Directory.GetFiles(PathOf(taskId), CommandPrefix + "*" + OutputPipe).Select(path => Path.GetFileNameWithoutExtension(path))]
        : [];

    /// <summary>Only root may access the directories; containers get the files as mounts.</summary>
    public void MakeDirectory(TaskId taskId)
    {
        PrivateDirectory.Ensure(directory);
        Directory.CreateDirectory(MountPoint(taskId));
    }

    /// <summary>
    /// Writes the files and returns their mounts. The caller drops those that the service's own mounts replace.
    /// </summary>
    public IReadOnlyList<OciMount> Write(ContainerPlan plan, string hostname)
    {
        bool isHosts = plan.Network.Mode == NetworkMode.Host;
        string names = plan.DomainName.Length > 0 ? $"{hostname}.{plan.DomainName} {hostname}" : hostname;
        return
        [
            Write(plan.TaskId, HostsFileName, HostsFile.Render(
                names, plan.Network.HostnameAddresses, plan.Container.Hosts, plan.Network.NodeAddress,
                isHosts ? ReadOr("/etc/hosts") : null)),
            Write(plan.TaskId, HostnameFile, hostname + "\n"),
            Write(plan.TaskId, ResolverFileName, isHosts
                ? ResolverFile.RenderForNode(plan.Container.Dns, ReadOr("/etc/resolv.conf"))
                : ResolverFile.Render(plan.Container.Dns, plan.Network.Nameservers, ReadOr("/etc/resolv.conf"))),
        ];
    }

    /// <summary>
    /// Rewrites the files of a running container whose network has changed. The container's own edits are overwritten.
    /// </summary>
    public void Refresh(ContainerPlan plan, HostFacts host) => Write(plan, OciSpecBuilder.Hostname(plan, host));

    public void Remove(TaskId taskId)
    {
        if (Directory.Exists(PathOf(taskId))) Directory.Delete(PathOf(taskId), recursive: true);
    }

    public IEnumerable<string> Names() =>
        Directory.Exists(directory) ? Directory.EnumerateDirectories(directory).Select(path => Path.GetFileName(path)) : [];

    private OciMount Write(TaskId taskId, string name, string text)
    {
        string path = Path.Combine(PathOf(taskId), name);
        File.WriteAllText(path, text);
        File.SetUnixFileMode(path, Readable);
        return new OciMount(PlaceOf(name), "bind", path, ["rbind", "rprivate", "rw"]);
    }

    private static string PlaceOf(string name) => "/etc/" + name;

    private static string ReadOr(string path) => File.Exists(path) ? File.ReadAllText(path) : "";
}
