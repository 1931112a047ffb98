using Cluster.Control.Routes;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.Traefik;

namespace Cluster.Manager.Routes;

/// <summary>Reads the images of services whose Traefik labels name no port. See <see cref="TraefikContainerPort"/>.</summary>
/// <param name="read">Returns the ports that an image exposes, or null if it cannot be read.</param>
/// <param name="timeProvider">Limits the wait for a registry.</param>
internal sealed class ImagePortFinder(Func<string, CancellationToken, Task<string[]?>> read, TimeProvider timeProvider)
{
    /// <summary>Shorter than the callers' timeout.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task<StackSpec> CompleteAsync(StoreView view, StackSpec stack, bool isDryRun, CancellationToken ct) =>
        stack with
        {
            Services = [.. await Task.WhenAll(stack.Services.Select(one => CompleteAsync(view, one, isDryRun, ct)))],
        };

    public async Task<ServiceSpec> CompleteAsync(
        StoreView view,
        ServiceSpec service,
        bool isDryRun,
        CancellationToken ct
    )
    {
        ServiceSpec? present = view.FindServiceByName(service.Name)?.Spec;
        bool readsLabels = RouteCommands.SettingsOf(view).ReadsTraefikLabels;
        if (TraefikContainerPort.TryComplete(service, present, readsLabels) is { } complete)
        {
            return complete;
        }

        // An image without a digest may not be built yet, or its name may still be being typed.
        string image = service.Container.Image;
        return isDryRun && !image.Contains('@', StringComparison.Ordinal)
            ? service
            : TraefikContainerPort.WithImage(service, await ReadAsync(image, ct));
    }

    private async Task<string[]?> ReadAsync(string image, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            return await read(image, either.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }
}
