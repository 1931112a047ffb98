using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Grpc.Core;
using static Cluster.Model.Routes.Traefik.TraefikService;

namespace Cluster.Cli.Routes;

/// <summary>
/// Lets a stack that was written for Traefik be deployed as it is, once the cluster reads Traefik's labels.
/// </summary>
internal static class TraefikStacks
{
    /// <summary>
    /// Returns the stack with its Traefik switched off, because the nodes need its ports. The service stays, without
    /// tasks, since its labels may define middlewares for the others.
    /// </summary>
    public static async Task<StackSpec> WithoutTraefikAsync(
        DaemonConnection daemon, CliContext context, StackSpec stack, CancellationToken ct)
    {
        if (!stack.Services.Any(IsTraefik) || await TryListAsync(daemon, ct) is not { Config.TraefikLabels: true })
            return stack;
        foreach (ServiceSpec traefik in stack.Services.Where(IsTraefik))
        {
            CheckReplaceable(traefik);
            await context.Error.WriteLineAsync(
                $"note: service {traefik.Name} gets no tasks, because the cluster reads Traefik's labels itself; "
                    + "Traefik's arguments and configuration files have no effect");
        }

        HashSet<string> idle = [.. stack.Services.Where(IsTraefik).Select(static service => service.Name)];
        return stack with
        {
            Services = [.. stack.Services.Select(service => idle.Contains(service.Name)
                ? service with { Mode = ServiceMode.Replicated, Replicas = 0, Scaling = null, Ports = [],
                    DependsOn = [] }
                : service with { DependsOn = [.. service.DependsOn.Where(other => !idle.Contains(other.Service))] })],
        };
    }

    /// <summary>
    /// Warns of the labels of these services that are not understood. It says nothing while labels are not read.
    /// </summary>
    public static async Task WarnAsync(
        DaemonConnection daemon, CliContext context, IReadOnlyList<ServiceSpec> services, CancellationToken ct)
    {
        if (!services.Any(static service => RouteTable.MayHaveRoutes(service with { Routes = [] }, readsLabels: true))
            || await TryListAsync(daemon, ct) is not { } all) return;
        foreach (Api.V1.RouteRemark note in all.Notes.Where(
            note => services.Any(service => service.Name == note.Service)))
            await context.Error.WriteLineAsync($"warning: service {note.Service}: {note.Text}");
    }

    /// <summary>Refuses a Traefik whose sites would be open to more clients if the nodes served them.</summary>
    internal static void CheckReplaceable(ServiceSpec traefik)
    {
        if (traefik.Container.Args.Concat(traefik.Container.Env).FirstOrDefault(GuardsEntryPoint) is { } guard)
            throw new CliException(
                $"service {traefik.Name} guards all sites with '{guard}', which the cluster cannot take over: "
                + "name these middlewares in the labels of each router");
        if (traefik.Ports.FirstOrDefault(static port => port.IsLoopbackOnly && IsWebPort(port)) is { } local)
            throw new CliException(
                $"service {traefik.Name} publishes port {local.PublishedPort} on 127.0.0.1 only, but the cluster would "
                + "serve its sites on all addresses: guard each router with ipallowlist, and remove the address");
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
