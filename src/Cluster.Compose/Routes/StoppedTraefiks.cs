using Cluster.Traefik;

namespace Cluster.Compose.Routes;

/// <summary>Adds the bind-mounted files of each stopped Traefik to its stack. See <see cref="TraefikMounts"/>.</summary>
public static class StoppedTraefiks
{
    public static bool HasBindMounts(ServiceSpec service) =>
        TraefikService.IsStopped(service)
        && TraefikService.ConfiguresRoutes(service)
        && service.Container.Mounts.Any(static mount => mount.Type == MountType.Bind);

    /// <param name="file">A result with a stack.</param>
    /// <param name="others">The services of the cluster, whose labels may name Traefik's files.</param>
    /// <param name="report">Gets the lines that say what was read, and what was not.</param>
    public static ComposeResult ReadMounts(ComposeResult file, IEnumerable<ServiceSpec> others, Action<string> report)
    {
        StackSpec stack = file.Stack!;
        IEnumerable<ComposeProblem> warnings = file.Warnings;
        foreach (ServiceSpec traefik in file.Stack!.Services.Where(HasBindMounts))
        {
            TraefikMounts mounts = new(traefik, file.Sources, stack.Secrets, Parse);
            mounts.Read(stack.Services.Concat(others));
            stack = stack with
            {
                Services = [.. stack.Services.Select(service => service == traefik ? mounts.Service : service)],
                Secrets = [.. stack.Secrets, .. mounts.Files],
            };
            Describe(traefik, mounts, report);

            // These are about tasks, which the service does not have.
            string key = $"services.{traefik.Name[(stack.Name.Length + 1)..]}.volumes";
            warnings = warnings.Where(warning => !warning.Key.StartsWith(key, StringComparison.Ordinal));
        }

        return file with
        {
            Stack = stack,
            Warnings = [.. warnings],
        };
    }

    /// <summary>Returns the first path on the host that a deployment would read for a service, or null if it needs none.</summary>
    /// <param name="service">Any service.</param>
    /// <param name="declared">The configs and secrets of its stack.</param>
    /// <param name="sites">Services whose labels may name Traefik's files.</param>
    public static string? FindNeededPath(
        ServiceSpec service,
        ValueList<SecretSpec> declared,
        IEnumerable<ServiceSpec> sites
    )
    {
        string? first = null;
        if (HasBindMounts(service))
        {
            new TraefikMounts(service, new(Note<byte[]>, Note<string[]>), declared, Parse).Read(sites);
        }

        return first;

        T? Note<T>(string path)
            where T : class
        {
            first ??= path;
            return null;
        }
    }

    private static TraefikFile Parse(string path, byte[] content, ValueList<string> variables) =>
        TraefikFileParser.Parse(path, content, variables);

    private static void Describe(ServiceSpec traefik, TraefikMounts mounts, Action<string> report)
    {
        string paths = string.Join(", ", mounts.Files.Select(static one => one.Labels.Get(TraefikMounts.Label)));
        if (paths.Length > 0)
        {
            report(
                $"note: service {traefik.Name} gets copies of its bind-mounted {paths}: deploy again when they change"
            );
        }

        foreach (string problem in mounts.Problems)
        {
            report($"warning: service {traefik.Name}: {problem}");
        }
    }
}
