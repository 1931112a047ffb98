namespace Cluster.Control.OneOffs;

/// <summary>How a one-off task differs from the tasks of its service. Empty values keep the service's.</summary>
/// <param name="Service">The service's name, id or id prefix.</param>
public sealed record OneOffRequest(string Service)
{
    public ValueList<string> Args { get; init; } = [];

    /// <summary>Null keeps the entrypoint. Empty removes it, so that <see cref="Args"/> begins with the program.</summary>
    public ValueList<string>? Entrypoint { get; init; }

    /// <summary><c>NAME=value</c>. Each replaces the service's variable of that name, also one from a secret.</summary>
    public ValueList<string> Env { get; init; } = [];

    public string User { get; init; } = "";

    public string WorkingDirectory { get; init; } = "";

    public PinnedImage? Image { get; init; }

    /// <summary>They apply in addition to the service's.</summary>
    public ValueList<string> Constraints { get; init; } = [];

    public bool HasTerminal { get; init; }

    /// <summary>Leaves out the named and cluster volumes.</summary>
    public bool OmitsVolumes { get; init; }

    /// <summary>Runs the command as process 1.</summary>
    public bool OmitsInit { get; init; }
}
