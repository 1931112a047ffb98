using Cluster.Containers.Spec;

namespace Cluster.Containers.Files;

/// <summary>The small files of a task that are mounted into its container. They are made anew with it.</summary>
internal sealed class TaskFiles(string directory)
{
    public const string OutputPipe = ".out";

    /// <summary>Of the names of commands that people run.</summary>
    public const string CommandPrefix = "exec-";

    private const string HostnameFile = "hostname", HostsFileName = "hosts", ResolverFileName = "resolv.conf";

    /// <summary>Where containers have them.</summary>
    public static readonly string[] Places = [.. ((string[])[HostnameFile, HostsFileName, ResolverFileName]).Select(PlaceOf)];

    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public string PathOf(TaskId taskId) => Path.Combine(directory, taskId.ToString());

    /// <summary>An empty directory where an image's root can be mounted for a look.</summary>
    public string MountPoint(TaskId taskId) => Path.Combine(PathOf(taskId), "root");

    /// <summary>What a health check writes.</summary>
    public string CheckOutput(TaskId taskId) => Path.Combine(PathOf(taskId), "health");

    /// <summary>The pipes of a process begin with this.</summary>
    public string Pipes(TaskId taskId, string process) => Path.Combine(PathOf(taskId), process);

    /// <summary>A pipe for standard input that stays open: the shim holds both ends, and nobody writes.</summary>
    public string MakeInput(TaskId taskId)
    {
        string path = Path.Combine(PathOf(taskId), "stdin");
        if (!File.Exists(path)) Interop.MakePipe(path);
        return path;
    }

    /// <summary>The commands of a task that have pipes.</summary>
    public IReadOnlyList<string> CommandsWithPipes(TaskId taskId) => Directory.Exists(PathOf(taskId))
        ? [.. Directory.GetFiles(PathOf(taskId), CommandPrefix + "*" + OutputPipe).Select(path => Path.GetFileNameWithoutExtension(path))]
        : [];

    /// <summary>What is in the directories is for root alone: containers get mounts of it.</summary>
    public void MakeDirectory(TaskId taskId)
    {
        PrivateDirectory.Ensure(directory);
        Directory.CreateDirectory(MountPoint(taskId));
    }

    /// <summary>Writes the files and gives their mounts, without those whose place the service's own mounts take.</summary>
    public IReadOnlyList<OciMount> Write(ContainerPlan plan, string hostname)
    {
        bool isHosts = plan.Network.Mode == NetworkMode.Host;
        return
        [
            Write(plan.TaskId, HostsFileName, HostsFile.Render(
                hostname, plan.Network.Addresses, plan.Container.Hosts, plan.Network.NodeAddress, isHosts ? ReadOr("/etc/hosts") : null)),
            Write(plan.TaskId, HostnameFile, hostname + "\n"),
            Write(plan.TaskId, ResolverFileName, isHosts
                ? ResolverFile.RenderForNode(plan.Container.Dns, ReadOr("/etc/resolv.conf"))
                : ResolverFile.Render(plan.Container.Dns, plan.Network.Nameservers, ReadOr("/etc/resolv.conf"))),
        ];
    }

    /// <summary>For a container that runs, and has another network than it was made with. What it has written there itself is not read.</summary>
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
