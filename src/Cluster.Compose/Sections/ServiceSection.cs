using Cluster.Compose.Build;
using Cluster.Compose.Routes;
using Cluster.Model.Placement;
using Cluster.Model.Validation;
using Cluster.Traefik;

namespace Cluster.Compose.Sections;

/// <summary>Reads one entry of <c>services</c>.</summary>
/// <param name="wanted">The services that the stack will have, as the file names them.</param>
internal sealed class ServiceSection(
    ContainerSection containers, BuildSection builds, NetworkSection networks, ServiceAliases others,
    IReadOnlySet<string> wanted, StackNames names, ProblemList problems)
{
    public ServiceSpec Read(string name, Field field)
    {
        int before = problems.ErrorCount;
        FieldMap map = field.Map();
        ContainerSpec container = containers.Read(map) with { Image = builds.Read(name, map) };
        (NetworkMode mode, ValueList<NetworkAttachment> attachments) = ServiceNetworks.Read(name, map, networks.Declared);
        ServiceSpec service = new()
        {
            Name = names.Scoped(name),
            DependsOn = DependsOn(map["depends_on"]),
            Container = container,
            Network = mode,
            Networks = attachments,
            Ports = Ports(map["ports"], mode),
            Routes = RouteSection.Read(map[RouteSection.Key], containers.Configs),
            LogDriver = LoggingSection.Read(map["logging"]),
        };
        service = DeploySection.Read(map, service, names);
        service = ServiceNetworks.DropImpossibleAddresses(service, map["networks"]);
        service = service with { Placement = service.Placement with { Constraints = service.Placement.Constraints.Select(Scoped).ToValueList() } };
        service = TraefikContainerPort.WithExposed(service, map["expose"].Texts());
        others.Read(name, map["container_name"], map["links"]);
        ServiceKeys.ReadWithoutEffect(map);
        map.Done(ServiceKeys.Refused, ServiceKeys.Idle);

        // Catch errors that no single key causes. The managers validate again.
        if (problems.ErrorCount == before && ServiceSpecValidator.Validate(service) is { } error) field.Error(error.Message);
        return service;
    }

    private static ValueList<PortSpec> Ports(Field field, NetworkMode mode)
    {
        ValueList<PortSpec> ports = PortSection.Read(field);
        if (ports.IsEmpty || mode != NetworkMode.Host) return ports;
        field.Warn("this has no effect: on the host network a program's ports are reachable directly");
        return [];
    }

    /// <summary>A constraint on other services refers to the file's services by their names in the file.</summary>
    private string Scoped(string constraint) =>
        ConstraintExpression.TryParse(constraint, out ConstraintExpression? expression) && expression.IsAboutService
            ? expression.WithValues(service => wanted.Contains(service) ? names.Scoped(service) : service)
            : constraint;

    /// <summary>Reads a list of names, or a map with conditions.</summary>
    private ValueList<ServiceDependency> DependsOn(Field field)
    {
        List<ServiceDependency> dependencies = [];
        HashSet<string> known = new(StringComparer.Ordinal);
        if (field is { IsPresent: true, IsList: false, IsMap: false })
        {
            field.Error("this must be a list of services, or a map with a condition for each");
            return [];
        }

        IEnumerable<(string? Name, Field Value)> entries = field.IsList
            ? field.Items().Select(item => (item.Text(), item))
            : field.Named().Select(entry => ((string?)entry.Name, entry.Value));
        foreach ((string? name, Field value) in entries)
        {
            DependencyCondition condition = DependencyCondition.Started;
            bool isRequired = true;
            if (value.IsMap)
            {
                FieldMap map = value.Map();
                condition = map["condition"].Parse(PolicyNames.ParseDependency) ?? condition;
                isRequired = map["required"].Flag() ?? true;
                if (map["restart"] is { } restart && restart.Flag() == true) restart.Warn("this has no effect: an update restarts no other services");
                map.Done();
            }

            if (name is null) continue;
            if (!known.Add(name)) value.Error($"service {name} is given twice");
            if (wanted.Contains(name)) dependencies.Add(new ServiceDependency(names.Scoped(name), condition));
            else if (isRequired)
            {
                string? nearest = NearestName.Of(name, wanted);
                value.Error($"there is no service {name}, or its profile is not enabled{(nearest is null ? "" : $": did you mean {nearest}?")}");
            }
        }

        return dependencies.OrderBy(dependency => dependency.Service, StringComparer.Ordinal).ToValueList();
    }
}
