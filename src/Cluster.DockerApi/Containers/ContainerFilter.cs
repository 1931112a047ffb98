using System.Globalization;
using Cluster.Api.V1;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.DockerApi.Containers;

/// <summary>Filters a container list. An invalid filter is rejected even if there are no containers.</summary>
internal sealed class ContainerFilter
{
    private const string Ancestor = "ancestor", Before = "before", Exited = "exited", Expose = "expose", Health = "health", IsTask = "is-task",
        Network = "network", Publish = "publish", Since = "since", Status = "status", Volume = "volume";

    private static readonly string[] States = ["created", "restarting", "running", "removing", "paused", "exited", "dead"];
    private static readonly string[] Healths = ["none", "starting", "healthy", "unhealthy"];

    private readonly ListFilters _filters;
    private readonly TextPatterns _ids, _names;
    private readonly HashSet<string> _published, _exposed;
    private readonly bool _withAll;

    /// <summary>The number of newest containers to return. If set, stopped containers are included.</summary>
    private readonly int _limit;

    public ContainerFilter(ApiCall call)
    {
        _filters = call.Filters(Ancestor, Before, Exited, Expose, Health, "id", IsTask, "label", "name", Network, Publish, Since, Status, Volume);
        _limit = call.Number("limit") is { } limit and > 0 ? limit : int.MaxValue;
        _withAll = call.Flag("all") || _limit < int.MaxValue || _filters.Of(Status) is not null || _filters.Of(Exited) is not null;
        (_ids, _names) = (new TextPatterns(_filters, "id"), new TextPatterns(_filters, "name"));
        (_published, _exposed) = (Ports(Publish), Ports(Expose));
        Check(Status, States);
        Check(Health, Healths);
        if (_filters.Of(Exited)?.FirstOrDefault(static code => !int.TryParse(code, CultureInfo.InvariantCulture, out _)) is { } wrong)
            throw ApiException.Invalid($"invalid filter '{Exited}={wrong}': an exit code is a number");
    }

    /// <summary>Returns the matching containers, newest first.</summary>
    public async Task<IEnumerable<LocalContainer>> ApplyAsync(
        IReadOnlyList<LocalContainer> all, ContainerImages images, CancellationToken ct)
    {
        long[] before = TimesOf(Before, all), since = TimesOf(Since, all);
        List<LocalContainer> wanted = [];
        foreach (LocalContainer container in all)
        {
            await images.CompleteAsync(container, ct);
            if (IsWanted(container) && before.All(time => container.CreatedAtTicks < time)
                && since.All(time => container.CreatedAtTicks > time)
                && await IsExposedAsync(container, images, ct) && await IsMadeFromAsync(container, images, ct)) wanted.Add(container);
        }

        return wanted.OrderByDescending(static container => container.CreatedAtTicks).Take(_limit);
    }

    private bool IsWanted(LocalContainer container)
    {
        string state = LocalContainerText.State(container), name = container.Spec.Name;
        return (_withAll || state is "running" or "restarting" or "paused")
            && _ids.Allow(container.Id)
            && _names.Allow(name, "/" + name)
            && _filters.AllowsFlag(IsTask, container.Task)
            && _filters.Allows(Status, wanted => wanted == state)
            && _filters.Allows(Health, wanted => wanted == LocalContainerText.Health(container))
            && _filters.Allows(Exited, code => state == "exited" && int.Parse(code, CultureInfo.InvariantCulture) == container.Status.ExitCode)
            && (_published.Count == 0 || (container.Status.State == LocalContainerState.Running
                && container.Spec.Ports.Any(port => _published.Contains(Name(port, port.PublishedPort)))))
            && _filters.Allows(Network, wanted => IsOn(container, wanted))
            && _filters.Allows(Volume, wanted => container.Spec.Container.Mounts.Any(mount => mount.Source == wanted || mount.Target == wanted))
            && _filters.AllowsLabels("label", Labels.From(container.Spec.Container.Labels));
    }

    private static bool IsOn(LocalContainer container, string network) => container.Spec.Networks.Count == 0
        ? network.Equals(container.Spec.Network.ToModel("network").ToString(), StringComparison.OrdinalIgnoreCase)
        : container.Spec.Networks.Any(one => one.Name == network || one.Id.StartsWith(network, StringComparison.Ordinal));

    /// <summary>
    /// Considers the container's published ports, those exposed at creation, and those that its image exposes.
    /// </summary>
    private async Task<bool> IsExposedAsync(LocalContainer container, ContainerImages images, CancellationToken ct) => _exposed.Count == 0
        || container.Spec.Ports.Select(static port => Name(port, port.TargetPort)).Concat(container.Spec.ExposedPorts)
            .Concat(await images.ReadExposedPortsAsync(container, ct)).Any(_exposed.Contains);

    private async Task<bool> IsMadeFromAsync(LocalContainer container, ContainerImages images, CancellationToken ct)
    {
        if (_filters.Of(Ancestor) is not { } ancestors) return true;
        foreach (string ancestor in ancestors)
            if (await images.IsMadeFromAsync(container, ancestor, ct)) return true;
        return false;
    }

    private long[] TimesOf(string key, IReadOnlyList<LocalContainer> all) => [.. (_filters.Of(key) ?? []).Select(name =>
        (all.FirstOrDefault(one => one.Spec.Name == name.TrimStart('/'))
            ?? all.FirstOrDefault(one => one.Id.StartsWith(name, StringComparison.Ordinal))
            ?? throw ApiException.NotFound($"No such container: {name}")).CreatedAtTicks)];

    /// <summary>Returns the ports in the form that containers use: <c>80/tcp</c>.</summary>
    private HashSet<string> Ports(string key) => [.. _filters.Few(key).SelectMany(value => value.AsSpan().ContainsAny(':', '=')
        ? throw ApiException.Invalid($"invalid filter '{key}={value}': write a port, such as 80, 53/udp or 8000-8010/tcp")
        : PortSyntax.Parse(value).OrRefuse($"invalid filter '{key}'").Select(static port => $"{port.TargetPort}/{PortSyntax.Name(port.Protocol)}"))];

    private static string Name(LocalPort port, int number) => $"{number}/{PortSyntax.Name(port.Protocol.ToModel("protocol"))}";

    private void Check(string key, string[] known)
    {
        if (_filters.Of(key)?.FirstOrDefault(value => !known.Contains(value)) is { } wrong)
            throw ApiException.Invalid($"invalid filter '{key}={wrong}': you can use {string.Join(", ", known)}");
    }
}
