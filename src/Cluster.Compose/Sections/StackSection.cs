using Cluster.Compose.Build;
using Cluster.Compose.Volumes;
using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>Reads the whole file: first the top-level declarations, then the services that use them.</summary>
internal static class StackSection
{
    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["models"] = "run the model in a service of its own",
    };

    /// <returns>Null if the stack has no name. The spec is meaningless if there were errors.</returns>
    public static StackSpec? Read(
        Field root, ComposeInput input, Func<string, string?> variables, ProblemList problems,
        List<ComposeBuild> builds)
    {
        FieldMap map = root.Map();
        map["version"].Text();
        Field name = map["name"];
        string? stack = input.StackName ?? name.Text();
        if (stack is null || StackSpecValidator.Name(stack) is not null)
        {
            name.Error(stack is null ? "the stack has no name: give one on the command line, or here" : StackSpecValidator.Name(stack)!.Message);
            return null;
        }

        StackNames names = new(stack);
        SourceFiles sources = new(input);
        NetworkSection networks = new(names);
        networks.Read(map["networks"]);
        VolumeSection volumes = new(names);
        volumes.Read(map["volumes"]);
        SecretSection files = new(names, sources);
        files.Read(map["secrets"], SecretKind.Secret);
        files.Read(map["configs"], SecretKind.Config);
        ContainerSection containers = new(
            new EnvironmentSection(sources, problems), new ServiceMounts(volumes, sources, names), new PrivilegeSection(sources), files, names);
        Field services = map["services"];
        (string Name, Field Value)[] wanted = new ActiveProfiles(input, variables).Of(services);
        if (StackSpecValidator.Count(stack, wanted.Length, "services") is { } tooMany)
        {
            root.Error(tooMany.Message);
            return null;
        }

        HashSet<string> wantedNames = wanted.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        ServiceAliases others = new(names, wantedNames);
        BuildSection images = new(sources, files, names, input.FileName);
        ServiceSection section = new(containers, images, networks, others, wantedNames, names, problems);
        StackSpec spec = new()
        {
            Name = stack,
            Services = RunToCompletionServices.Apply(
                [.. others.Apply([.. wanted.Select(service => section.Read(service.Name, service.Value))])],
                wanted.Where(service => SaysRestart(service.Value)).Select(service => names.Scoped(service.Name)).ToHashSet(StringComparer.Ordinal))
                .OrderBy(service => service.Name, StringComparer.Ordinal).ToValueList(),
            CsiVolumes = volumes.Csi.Specs,
            Networks = networks.Specs.OrderBy(network => network.Name, StringComparer.Ordinal).ToValueList(),
            Secrets = files.Specs.OrderBy(file => file.Kind).ThenBy(file => file.Name, StringComparer.Ordinal).ToValueList(),
        };
        map.Done(Refused);
        if (!services.IsPresent) services.Error("there are no services");
        else if (problems.ErrorCount == 0 && StackSpecValidator.Validate(spec) is { } error) root.Error(error.Message);
        if (problems.ErrorCount == 0) builds.AddRange(images.InOrder(spec.Services));
        return spec;
    }

    private static bool SaysRestart(Field service) => service.Map() is var map
        && (map["restart"].UnlessEmpty().IsPresent
            || (map["deploy"].IsMap && map["deploy"].Map()["restart_policy"].IsPresent));
}
