using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Validation;

namespace Cluster.Import.Translation;

/// <summary>
/// Assembles and validates a <see cref="TranslatedStack"/>. This part is the same for Swarm and Compose.
/// </summary>
internal sealed class StackBuilder(string name, bool isStack, DockerObjects docker)
{
    private readonly List<ServiceSpec> _services = [];

    public string Name => name;

    public Remarks Remarks { get; } = new(isStack ? $"stack {name}" : $"service {name}");

    public VolumeTranslator Volumes { get; } = new(isStack ? name : null, docker);

    public List<TranslatedFile> Files { get; } = [];

    public bool IsMember(Labels labels) => isStack && labels.Get(StackRecord.Label) == name;

    public void Add(ServiceSpec service)
    {
        Remarks remarks = Remarks.About($"service {service.Name}");
        service = StackFileForm.Of(ServiceDifferences.Apply(service, remarks));
        remarks.Check(ServiceSpecValidator.Validate(service));
        _services.Add(service);
    }

    /// <param name="impliedNetwork">A member that is created even if Docker has no such network.</param>
    public TranslatedStack Build(string? impliedNetwork = null)
    {
        NetworkSpec[] networks =
        [
            .. _services
                .SelectMany(static service => service.Networks)
                .Select(static network => network.Name)
                .Distinct()
                .Order(StringComparer.Ordinal)
                .Select(network => NetworkOf(network, network == impliedNetwork))
                .OfType<NetworkSpec>(),
        ];
        StackSpec spec = new()
        {
            Name = name,
            Networks = [.. networks.Where(network => IsMember(network.Labels))],
            Services = [.. _services.OrderBy(static service => service.Name, StringComparer.Ordinal)],
        };
        if (isStack)
        {
            Remarks.Check(StackSpecValidator.Validate(spec));
        }

        NoteUnused("network", docker.Networks, networks.Select(static network => network.Name));
        NoteUnused("secret", docker.Secrets, Files.Select(static file => file.Spec.Name));
        NoteUnused("config", docker.Configs, Files.Select(static file => file.Spec.Name));
        NoteUnused(
            "volume",
            docker.Volumes.Where(static volume => !volume.IsSet("Options.device")),
            Volumes.ToCopy.Select(static volume => volume.Source)
        );
        return new TranslatedStack
        {
            Spec = spec,
            IsStack = isStack,
            ExternalNetworks = [.. networks.Except(spec.Networks)],
            Files = [.. Files.Distinct()],
            Volumes = [.. Volumes.ToCopy],
            Notes = [.. Remarks.Notes],
            Obstacles = [.. Remarks.Obstacles],
        };
    }

    private void NoteUnused(string kind, IEnumerable<JsonObject> objects, IEnumerable<string> used)
    {
        IEnumerable<string> members = objects
            .Select(static json => json["Spec"] ?? json)
            .Where(json => IsMember(ComposeLabels.ForStack(json.MapAt("Labels"))))
            .Select(static json => json.TextAt("Name"));
        foreach (string member in members.Except(used).Order(StringComparer.Ordinal))
        {
            Remarks.About($"{kind} {member}").Note("it is left out, because no imported service uses it");
        }
    }

    private NetworkSpec? NetworkOf(string network, bool isImplied)
    {
        Remarks remarks = Remarks.About($"network {network}");
        JsonObject[] found =
        [
            .. docker
                .Networks.Where(json => json.TextAt("Name") == network)
                .DistinctBy(static json => json.TextAt("Id")),
        ];
        switch (found)
        {
            case [var json]:
                return remarks.Try(() => new NetworkTranslator(json, docker, remarks).Translate(name));
            case [] when isImplied:
                return new NetworkSpec { Name = network, Labels = Labels.Empty.With(StackRecord.Label, name) };
            case []:
                remarks.Refuse("Docker no longer has it: deploy the stack there again");
                return null;
            default:
                remarks.Refuse("Docker has several networks with this name: remove the unused ones");
                return null;
        }
    }
}
