using System.Collections.Frozen;
using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Cli.Networks;
using Cluster.Client.Contexts;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Grpc.Core;
using SecretKind = Cluster.Model.States.SecretKind;
using ServiceMode = Cluster.Model.States.ServiceMode;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Cli.Completion;

/// <summary>Provides completions for arguments and flag values: fixed keywords, or names from the cluster.</summary>
internal static class CompletionValues
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(300);

    /// <summary>The keywords of flags and arguments, keyed by their name in the help.</summary>
    internal static readonly FrozenDictionary<string, string[]> Words = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["SHELL"] = ["bash", "zsh", "fish"],
        ["--availability"] = ["active", "pause", "drain"],
        ["--endpoint-mode"] = ["vip", "dnsrr"],
        ["--format"] = ["json", "table"],
        ["--log-driver"] = ["json-file", "local", "journald", "syslog", "none"],
        ["--mode"] = ["replicated", "global", "replicated-job", "global-job"],
        ["--pull"] = ["missing", "always", "never"],
        ["--restart"] = ["no", "on-failure", "always", "unless-stopped"],
        ["--restart-condition"] = ["any", "on-failure", "none"],
        ["--rollback-failure-action"] = ["pause", "continue"],
        ["--rollback-order"] = ["stop-first", "start-first"],
        ["--update-failure-action"] = ["pause", "continue", "rollback"],
        ["--update-order"] = ["stop-first", "start-first"],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, Func<DaemonConnection, CancellationToken, Task<IEnumerable<string>>>> Names =
        new Dictionary<string, Func<DaemonConnection, CancellationToken, Task<IEnumerable<string>>>>(StringComparer.Ordinal)
        {
            ["NODE"] = NodesAsync,
            ["SERVICE"] = ServicesAsync,
            ["SERVICE|TASK"] = async (daemon, ct) => [.. await ServicesAsync(daemon, ct), .. await TasksAsync(daemon, ct)],
            ["SERVICE=REPLICAS"] = async (daemon, ct) => (await daemon.ListServicesAsync(ct))
                .Where(static row => row.Service.ToModel().Spec.Mode == ServiceMode.Replicated).Select(static row => row.Service.Spec.Name + "="),
            ["TASK"] = TasksAsync,
            ["STACK"] = async (daemon, ct) => (await daemon.ListStacksAsync(ct)).Select(static row => row.Stack.Name),
            ["NETWORK"] = NetworksAsync,
            ["--network"] = NetworksAsync,
            ["RECEIVER"] = async (daemon, ct) => (await daemon.Alerts.ListAsync(ct)).Receivers.Select(static row => row.Receiver.Spec.Name),
            ["REGISTRY"] = RegistriesAsync,
            [ContainerText.Argument] = ContainersAsync,
            [ContainerText.OrTask] = async (daemon, ct) => [.. await ContainersAsync(daemon, ct), .. await TasksAsync(daemon, ct)],
            [ContainerText.OrService] = async (daemon, ct) => [.. await ContainersAsync(daemon, ct), .. await ServicesAsync(daemon, ct)],
            ["IMAGE"] = ImagesAsync,
            [ContainerText.ImageAndCommand] = ImagesAsync,
            ["VOLUME"] = static async (daemon, ct) =>
                (await daemon.Volumes.ListVolumesAsync(new ListVolumesRequest(), cancellationToken: ct)).Volumes.Select(static volume => volume.Name),
            ["SECRET"] = SecretsAsync,
            ["--secret"] = SecretsAsync,
            ["--password-secret"] = SecretsAsync,
            ["--s3-key-secret"] = SecretsAsync,
            ["--ssh-key-secret"] = SecretsAsync,
            ["--host-key-secret"] = SecretsAsync,
            ["--restic-env-secret"] = SecretsAsync,
            ["CONFIG"] = ConfigsAsync,
            ["--config"] = ConfigsAsync,
        }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Returns the candidates, or none if no manager responds promptly.</summary>
    /// <param name="context">Locates the stored contexts.</param>
    /// <param name="parsed">The line so far, which may select the connection.</param>
    /// <param name="symbol">The argument or flag, as named in the help.</param>
    public static IReadOnlyList<string> Of(CliContext context, ParseResult parsed, string symbol) =>
        symbol is "CONTEXT" or "--context" ? new ContextStore(context.Environment).List()
        : Words.TryGetValue(symbol, out string[]? words) ? words
        : Names.TryGetValue(symbol, out Func<DaemonConnection, CancellationToken, Task<IEnumerable<string>>>? ask) ? Ask(context, parsed, ask)
        : [];

    private static IReadOnlyList<string> Ask(
        CliContext context, ParseResult parsed, Func<DaemonConnection, CancellationToken, Task<IEnumerable<string>>> ask)
    {
        try
        {
            using CancellationTokenSource timeout = new(Timeout, context.Time);

            // An unanswered call is abandoned when the program exits. Connecting may also be slow, and cannot be
            // cancelled.
            Task<IEnumerable<string>> asking = Task.Run(async () =>
            {
                using DaemonConnection daemon = ConnectionChoice.Open(parsed, context);
                daemon.MayPrompt = false;
                return await ask(daemon, timeout.Token);
            });
#pragma warning disable VSTHRD002 // A shell waits for the answer, and this program has no context to deadlock with.
            return [.. asking.WaitAsync(timeout.Token).GetAwaiter().GetResult()];
#pragma warning restore VSTHRD002
        }
        catch (Exception e) when (e is RpcException or CliException or OperationCanceledException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static async Task<IEnumerable<string>> NodesAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListNodesAsync(ct)).Select(static node => node.Spec.Name).Append("self");

    private static async Task<IEnumerable<string>> RegistriesAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.Control.ListRegistriesAsync(new ListRegistriesRequest(), cancellationToken: ct)).Registries
            .SelectMany(Registries.RegistryListCommand.NamesOf);

    private static async Task<IEnumerable<string>> SecretsAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListSecretsAsync(SecretKind.Secret, ct)).Select(static file => file.Name);

    private static async Task<IEnumerable<string>> ConfigsAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListSecretsAsync(SecretKind.Config, ct)).Select(static file => file.Name);

    private static async Task<IEnumerable<string>> ImagesAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.HostImages.ListImagesAsync(new(), cancellationToken: ct)).Images.Select(static image => image.Reference);

    private static async Task<IEnumerable<string>> NetworksAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListAllNetworksAsync(TextWriter.Null, ct)).Select(static network => network.Spec.Name);

    private static async Task<IEnumerable<string>> ContainersAsync(DaemonConnection daemon, CancellationToken ct) =>
        daemon.IsRemote ? [] : (await daemon.ListContainersAsync(ct)).Select(static container => container.Spec.Name);

    private static async Task<IEnumerable<string>> ServicesAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.Spec.Name);

    /// <summary>Returns the names of the tasks that should be running.</summary>
    private static async Task<IEnumerable<string>> TasksAsync(DaemonConnection daemon, CancellationToken ct)
    {
        Dictionary<ServiceId, string> services = (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel())
            .ToDictionary(static service => service.Id, static service => service.Spec.Name);
        return from task in await daemon.ListTasksAsync("", "", ct)
               where task.DesiredState <= TaskState.Running && services.ContainsKey(task.ServiceId)
               select TaskName.Short(services[task.ServiceId], task.Slot, task.SlotNode);
    }
}
