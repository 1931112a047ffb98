using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>
/// The flags for a container's access to its node. They come from <c>docker run</c>; Swarm does not have them.
/// </summary>
internal sealed class PrivilegeFlags : SpecFlags
{
    private const string Host = "host", Private = "private";

    private readonly Option<bool> _privileged;
    private readonly ListFlag _devices;
    private readonly Option<string[]> _security;
    private readonly Option<string> _pid;
    private readonly Option<string> _ipc;

    /// <param name="isUpdate">Whether the flags are for <c>update</c>.</param>
    /// <param name="ofService">Whether the flags are for a service, which needs the nodes' permission. A user who runs
    /// a standalone container is already root there.</param>
    public PrivilegeFlags(bool isUpdate, bool ofService = true)
        : base(isUpdate)
    {
        string privileged = ofService ? " (needs --allow privileged)" : "", devices = ofService ? ", where clusterd runs with --allow devices" : "";
        _privileged = Switch("--privileged", ofService
            ? "Give the container full access to the node, if its clusterd runs with --allow privileged"
            : "Give the container full access to this machine");
        _devices = List(
            "--device", $"Device{devices}: /dev/fuse, /dev/sda:/dev/disk:r, or nvidia.com/gpu=all", "device",
            "as it was given");
        _security = Texts(
            "--security-opt",
            "no-new-privileges; seccomp=FILE: a seccomp profile in Docker's JSON format; seccomp=unconfined: no filter"
                + (ofService ? " (needs --allow privileged, as does a file that allows what the default filter forbids)" : "")
                + "; apparmor=PROFILE: a profile loaded on the node (not available in Swarm); apparmor=unconfined: no profile");
        _pid = Text("--pid", "host: share the node's PID namespace" + privileged);
        _ipc = Text("--ipc", "host: share the node's IPC namespace" + privileged);
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        Privileges present = spec.Container.Privileges;
        Privileges next = present with
        {
            HasAll = IsGiven(flags, _privileged) ? flags.GetValue(_privileged) : present.HasAll,
            Devices = _devices.Apply(flags, present.Devices),
            HasHostProcesses = ValueOr(flags, _pid, present.HasHostProcesses, text => IsHost("--pid", text)),
            HasHostIpc = ValueOr(flags, _ipc, present.HasHostIpc, text => IsHost("--ipc", text)),
        };
        if (IsGiven(flags, _security))
        {
            next = (flags.GetValue(_security) ?? []).Aggregate(
                next with { NoNewPrivileges = false, IsUnconfined = false, SeccompProfile = "", AppArmorProfile = "" },
                static (privileges, option) => SecurityOptionSyntax.Apply(privileges, option, ReadProfile).OrFail());
        }

        return spec with { Container = spec.Container with { Privileges = next } };
    }

    private static string ReadProfile(string path) => File.Exists(path)
        ? InputFile.ReadText(path)
        : throw new CliException($"no such file '{path}' (--security-opt seccomp=FILE)");

    private static bool IsHost(string flag, string text) => text switch
    {
        Host => true,
        Private or "" => false,
        _ => throw new CliException($"{flag} {text}: give {Host} or {Private}"),
    };
}
