using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Traefik;
using Grpc.Core;
using static Cluster.Traefik.TraefikService;

namespace Cluster.Client.Routes;

/// <summary>
/// Lets a stack that was written for Traefik be deployed as it is, once the cluster reads Traefik's labels.
/// </summary>
internal static class TraefikStacks
{
    /// <summary>Managers of this version read Traefik's labels, but not its arguments.</summary>
    private const string LabelsOnlyVersion = "0.1.0";

    /// <summary>
    /// Returns the stack with its Traefik switched off, because the nodes need its ports. The service stays, without
    /// tasks, since its arguments and labels apply to the routes of the others.
    /// </summary>
    /// <param name="isRequested">Whether to stop it even if the cluster does not read labels yet.</param>
    public static async Task<StackSpec> WithoutTraefikAsync(
        DaemonConnection daemon, CliContext context, StackSpec stack, bool isRequested, CancellationToken ct)
    {
        ServiceSpec[] traefiks = [.. stack.Services.Where(IsTraefik)];
        if (traefiks.Length == 0 && isRequested) throw new CliException($"--stop-traefik: {ExplainNoTraefik(stack)}");
        if (traefiks.Length == 0) return stack;
        bool readsLabels = await TryListAsync(daemon, ct) is { Config.TraefikLabels: true };
        if (!readsLabels && !isRequested) return stack;

        bool hasOldManager = (await daemon.ListNodesAsync(ct))
            .Any(static node => node is { Manager: not null, Description.EngineVersion: LabelsOnlyVersion });
        HashSet<string> idle = [];
        foreach (ServiceSpec traefik in traefiks)
        {
            if (hasOldManager) CheckReplaceable(traefik);
            if (!isRequested && !IsReplaceable(traefik)) continue;
            idle.Add(traefik.Name);
            await context.Error.WriteLineAsync(readsLabels
                ? $"note: service {traefik.Name} gets no tasks, because the cluster reads Traefik's labels itself"
                : $"note: service {traefik.Name} gets no tasks; its sites are down until 'cluster route config --traefik-labels'");
        }

        if (hasOldManager)
            await context.Error.WriteLineAsync(
                $"warning: managers of version {LabelsOnlyVersion} ignore Traefik's arguments and configuration files: upgrade them");
        return WithStopped(stack, idle);
    }

    /// <summary>Tells what became of the existing services when the cluster began to read their labels.</summary>
    public static async Task WarnOfAllAsync(DaemonConnection daemon, CliContext context, CancellationToken ct)
    {
        ServiceSpec[] services = [.. (await daemon.ListServicesAsync(ct))
            .Where(static row => !row.Service.Removing).Select(static row => row.Service.Spec.ToModel())];
        foreach (Api.V1.RouteRemark note in (await TryListAsync(daemon, ct))?.Notes ?? [])
            await context.Error.WriteLineAsync($"warning: service {note.Service}: {note.Text}");
        bool hasLabels = services.Any(static service => RouteTable.MayHaveRoutes(service with { Routes = [] }, readsLabels: true));
        if (hasLabels && !services.Any(ConfiguresRoutes))
            await context.Error.WriteLineAsync(
                "warning: the cluster has no Traefik service, so only their own labels protect the sites. If Traefik's "
                + "arguments had middlewares, redirects or constraints, deploy its stack now");
    }

    public static async Task WarnIfBasicAsync(CliContext context, Api.V1.RouteConfig config)
    {
        if (config is { TraefikLabels: true, TraefikExtended: false })
            await context.Error.WriteLineAsync(
                "note: Traefik labels get the basic translation, without configuration files and newer middlewares. Once all managers "
                + "are upgraded, 'cluster route ls' shows what running 'cluster route config --traefik-labels' again will change");
    }

    /// <summary>Refuses a Traefik whose sites older managers would open to more clients.</summary>
    internal static void CheckReplaceable(ServiceSpec traefik)
    {
        if (traefik.Container.Args.Concat(traefik.Container.Env).FirstOrDefault(GuardsEntryPoint) is { } guard)
            throw new CliException(
                $"service {traefik.Name} protects all sites with '{guard}', which managers of version {LabelsOnlyVersion} ignore: "
                + "upgrade all managers first");
        if (traefik.Ports.FirstOrDefault(static port => port.IsLoopbackOnly && IsWebPort(port)) is { } local)
            throw new CliException(
                $"service {traefik.Name} publishes port {local.PublishedPort} on 127.0.0.1 only, but managers of version "
                + $"{LabelsOnlyVersion} would serve its sites on all addresses: upgrade all managers first");
    }

    internal static string ExplainNoTraefik(StackSpec stack)
    {
        if (stack.Services.FirstOrDefault(ConfiguresRoutes) is not { } traefik)
            return $"no service of stack {stack.Name} runs Traefik and publishes port 80 or 443";
        string ports = string.Join(", ", traefik.Ports.Select(static port => $"{port.PublishedPort}:{port.TargetPort}"));
        string present = traefik.Network == NetworkMode.Host ? "is on the host network"
            : ports.Length == 0 ? "publishes no port"
            : $"publishes {ports}";
        return $"service {traefik.Name} {present}, but the cluster serves HTTP routes only on ports 80 and 443. Publish its entry points "
            + "there, as in ports: [\"80:80\", \"443:443\"], and point clients or the load balancer at these ports; or keep Traefik, "
            + "and deploy without --stop-traefik";
    }

    private static bool GuardsEntryPoint(string setting) =>
        setting.Split('=')[0].ToLowerInvariant().Replace('_', '.') is var key
        && key.Contains("entrypoints.", StringComparison.Ordinal)
        && (key.Contains(".http.middlewares", StringComparison.Ordinal)
            || key.Contains(".http.tls.options", StringComparison.Ordinal));

    /// <summary>Returns null if the manager, or the leader, is older than routes.</summary>
    private static async Task<Api.V1.ListRoutesResponse?> TryListAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            return await daemon.Routes.ListRoutesAsync(new(), daemon.Soon(ct));
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null; // if it is something else, the deployment reports it
        }
    }
}
