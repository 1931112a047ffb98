using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.DockerFormat;

/// <summary>Formats a standalone container's list columns with Docker's wording.</summary>
public static class LocalContainerText
{
    /// <summary>A container that is still starting is shown as created.</summary>
    public static string State(LocalContainer container) => container.Status.State switch
    {
        LocalContainerState.Created or LocalContainerState.Starting => "created",
        LocalContainerState.Running => container.Status.Paused ? "paused" : "running",
        LocalContainerState.Restarting => "restarting",
        LocalContainerState.Removing => "removing",
        _ => "exited",
    };

    /// <summary>Returns a status such as <c>Up 5 minutes</c>.</summary>
    public static string Status(LocalContainer container, ClusterTime now) => State(container) switch
    {
        "running" => $"Up {DurationText.Of(Since(container.Status.StartedAtTicks, now))}{HealthNote(container)}",
        "paused" => $"Up {DurationText.Of(Since(container.Status.StartedAtTicks, now))} (Paused)",
        "restarting" => $"Restarting ({container.Status.ExitCode}) {DurationText.Of(Since(container.Status.FinishedAtTicks, now))} ago",
        "exited" => $"Exited ({container.Status.ExitCode}) {DurationText.Of(Since(container.Status.FinishedAtTicks, now))} ago",
        "removing" => "Removal In Progress",
        _ => "Created",
    };

    /// <summary>Returns Docker's health state, which is "none" without a health check.</summary>
    public static string Health(LocalContainer container) => container.Status.Health?.State switch
    {
        null => "none",
        LocalHealthState.Healthy => "healthy",
        LocalHealthState.Unhealthy => "unhealthy",
        _ => "starting",
    };

    /// <summary>Returns ports such as <c>127.0.0.1:3000->3000/tcp</c>. Empty if the container is not running.</summary>
    public static string Ports(LocalContainer container) => container.Status.State != LocalContainerState.Running ? ""
        : string.Join(", ", container.Spec.Ports.Select(static port =>
            $"{AddressOf(port)}:{port.PublishedPort}->{port.TargetPort}/{PortSyntax.Name(port.Protocol.ToModel("protocol"))}"));

    /// <summary>A port bound to all addresses is shown with the wildcard address.</summary>
    public static string AddressOf(LocalPort port) => port.Address.Length > 0 ? port.Address : "0.0.0.0";

    /// <summary>Formats the size as lists do, such as <c>2kB (virtual 4.2MB)</c>.</summary>
    public static string Size(ContainerSize size, Func<long, string> text) =>
        $"{text(size.WrittenBytes)} (virtual {text(size.WrittenBytes + size.ImageBytes)})";

    public static string Command(LocalContainer container) => string.Join(' ', Process(container));

    /// <summary>
    /// Returns the container's command. For a task it has only the parts from the spec; the rest comes from the image.
    /// </summary>
    public static IEnumerable<string> Process(LocalContainer container) =>
        container.Process.Count > 0 ? container.Process : container.Spec.Container.Command.Concat(container.Spec.Container.Args);

    private static string HealthNote(LocalContainer container) => Health(container) switch
    {
        "none" => "",
        "starting" => " (health: starting)",
        var health => $" ({health})",
    };

    private static TimeSpan Since(long ticks, ClusterTime now) => now.Ticks > ticks ? TimeSpan.FromTicks(now.Ticks - ticks) : TimeSpan.Zero;
}
