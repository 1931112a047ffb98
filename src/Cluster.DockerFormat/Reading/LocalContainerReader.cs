using Cluster.Model.Addresses;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// Reads a standalone container from the request of <c>docker run</c>: Docker's Config, which contains the HostConfig.
/// </summary>
public static class LocalContainerReader
{
    public static StandaloneSpec Read(string name, JsonObject body) => Read(name, new JsonFields(body));

    public static StandaloneSpec Read(string name, JsonFields json)
    {
        // An attach request repeats the first field, and the others are in the query string.
        json.Pass("AttachStdin", "name", "platform");
        UnsupportedContainerFields.RefuseOfConfig(json);
        ContainerSpec container = ContainerReader.ReadProgram(json, "Entrypoint", "Cmd") with
        {
            Labels = json.Map("Labels"),
            Hostname = NotEmpty(json.Text("Hostname")),
            Env = json.Texts("Env"),
            WorkingDirectory = NotEmpty(json.Text("WorkingDir")),
            User = NotEmpty(json.Text("User")),
            Tty = json.Flag("Tty"),
            StopSignal = NotEmpty(json.Text("StopSignal")),
            StopGracePeriod = json.CountOrNull("StopTimeout") is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            HealthCheck = ContainerReader.HealthCheckOf(json.ObjectOrNull("Healthcheck")),
        };
        JsonFields host = json.Object("HostConfig");
        List<string> links = [.. host.Texts("Links")];
        List<WantedAddress> addresses = [];
        ValueList<NetworkAttachment> networks =
            ReadNetworks(host.Text("NetworkMode"), json.Object("NetworkingConfig").Object("EndpointsConfig"), links, addresses);
        StandaloneSpec spec = HostConfigReader.Apply(new StandaloneSpec
        {
            Name = name,
            Container = container,
            DomainName = json.Text("Domainname"),
            IsInteractive = json.Flag("OpenStdin"),
            IsInteractiveOnce = json.Flag("StdinOnce"),
            IsAttached = json.Flag("AttachStdout") | json.Flag("AttachStderr"),
            Networks = networks,
            Addresses = [.. addresses],
            Links = [.. links.Select(ReadLink).Distinct()],

            // As in Docker, for the links that only an endpoint has.
            AllowsMissingLinks = links.Select(ReadLink).Except(host.Texts("Links").Select(ReadLink)).Any(),
        }, host);
        spec = WithVolumes(spec, json.Object("Volumes").Names) with { ExposedPorts = ReadExposed(json, spec.Ports) };
        json.RefuseRest();
        return spec;
    }

    /// <summary>
    /// Reads the user-defined networks: the one that the container is created for, and any others that the client
    /// lists.
    /// </summary>
    private static ValueList<NetworkAttachment> ReadNetworks(
        string mode, JsonFields endpoints, List<string> links, List<WantedAddress> addresses)
    {
        List<NetworkAttachment> networks = [];
        foreach (string name in endpoints.Names.Prepend(mode).Distinct(StringComparer.Ordinal))
        {
            // The built-in networks of a node have no DNS names.
            JsonFields endpoint = endpoints.Object(name);
            AttachmentReader.PassFacts(endpoint);
            links.AddRange(endpoint.Texts("Links"));
            NetworkAddress address = AttachmentReader.ReadAddress(endpoint);
            if (!address.IsNone) addresses.Add(new WantedAddress(name, address));
            if (name is not ("" or "default") && HostConfigReader.OtherIn(name).Length == 0 && NodeNetworks.ModeOf(name) is null)
                networks.Add(AttachmentReader.Read(name, endpoint));
        }

        return networks.ToValueList();
    }

    /// <summary>
    /// Clients also list published ports here. Too many ports are rejected later, when the whole spec is validated.
    /// </summary>
    private static ValueList<string> ReadExposed(JsonFields json, ValueList<LocalPort> published) =>
    [
        .. json.Object("ExposedPorts").Names.SelectMany(text => PortSyntax.Parse(text).OrRefuse(json.PathOf("ExposedPorts")))
            .Where(port => !published.Any(known => (known.TargetPort, known.Protocol) == (port.TargetPort, port.Protocol)))
            .Take(SpecLimits.MaxItems + 1)
            .Select(static port => $"{port.TargetPort}/{PortSyntax.Name(port.Protocol)}"),
    ];

    /// <summary>
    /// Parses a link as clients write it, <c>db:database</c>, or as it is reported to them, <c>/db:/web/database</c>.
    /// </summary>
    public static LocalLink ReadLink(string text)
    {
        string[] parts = text.Split(':');
        return parts.Length <= 2
            ? new LocalLink(parts[0].TrimStart('/'), parts[^1][(parts[^1].LastIndexOf('/') + 1)..])
            : throw ApiException.Invalid($"Links: '{text}' is not CONTAINER:NAME, such as db:database");
    }

    /// <summary>
    /// Adds anonymous volumes at the targets that have no other mount. Clients list all mount targets here.
    /// </summary>
    private static StandaloneSpec WithVolumes(StandaloneSpec spec, IEnumerable<string> targets)
    {
        ValueList<Mount> mounts = spec.Container.Mounts;
        IEnumerable<Mount> others = targets.Where(target => mounts.All(mount => mount.Target != target))
            .Select(static target => new Mount { Type = MountType.Volume, Target = target });
        return spec with { Container = spec.Container with { Mounts = [.. mounts, .. others] } };
    }

    private static string? NotEmpty(string text) => text.Length > 0 ? text : null;
}
