namespace Cluster.Model.Specs;

/// <summary>
/// A container's entrypoint and arguments as its user states them. Without an entrypoint, the arguments are stored as
/// <see cref="ContainerSpec.Command"/>, which nodes of every version run alone. The spec records that, so that new
/// arguments replace them. The record is not part of the task template.
/// </summary>
public static class ContainerProgram
{
    /// <summary>Docker's entrypoint that clears the image's. An empty list keeps the image's.</summary>
    public static ValueList<string> NoEntrypoint { get; } = [""];

    public static ValueList<string> GivenEntrypoint(this ContainerSpec container) =>
        container.IsEntrypointCleared ? NoEntrypoint : container.Command;

    public static ValueList<string> GivenArgs(this ContainerSpec container) =>
        container.IsEntrypointCleared ? [.. container.Command, .. container.Args] : container.Args;

    public static ContainerSpec WithProgram(
        this ContainerSpec container,
        ValueList<string> entrypoint,
        ValueList<string> args
    )
    {
        bool isCleared = entrypoint == NoEntrypoint;
        return container with
        {
            Command = isCleared ? args : entrypoint,
            Args = isCleared ? [] : args,
            IsEntrypointCleared = isCleared,
        };
    }

    /// <summary>Returns a container that runs the same, without the record of a cleared entrypoint.</summary>
    public static ContainerSpec AsRun(this ContainerSpec container) =>
        container.IsEntrypointCleared ? container with { IsEntrypointCleared = false } : container;

    /// <summary>Whether the entrypoint is cleared, and no arguments name a program.</summary>
    public static bool LacksProgram(this ContainerSpec container) =>
        container is { IsEntrypointCleared: true, Command.IsEmpty: true };
}
