using System.Text;
using System.Text.Unicode;
using Cluster.Compose.Yaml;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;

namespace Cluster.Compose.Export;

/// <summary>
/// Writes a Compose file that reproduces a stack. Secret contents are never written; secrets are declared as external.
/// </summary>
public static class ComposeWriter
{
    public static string Write(StackSpec stack)
    {
        ExportedNames names = new(stack);
        MapWriter services = new(), networks = new(), volumes = new(), secrets = new(), configs = new();
        ServiceWriter writer = new(names, stack.Services.Select(static service => service.Name).ToHashSet(StringComparer.Ordinal));
        foreach (ServiceSpec service in stack.Services) services.Declare(names.ServiceKeyOf(service.Name), writer.Write(service));
        foreach (NetworkSpec network in stack.Networks) networks.Declare(names.KeyOf(network.Name), NetworkOf(network, names));
        IEnumerable<string> joined = stack.Services.SelectMany(static service => service.Networks).Select(static network => network.Name);
        foreach (string network in Foreign(joined, stack.Networks.Select(static network => network.Name)))
            networks.Declare(names.KeyOf(network), External(network));
        foreach (Mount volume in stack.Services.SelectMany(static service => service.Container.Mounts)
            .Where(static mount => ServiceWriter.IsDeclared(mount))
            .DistinctBy(static mount => mount.Source).OrderBy(static mount => mount.Source, StringComparer.Ordinal))
            volumes.Declare(names.KeyOf(volume.Source), VolumeOf(volume, names));
        foreach (SecretSpec config in stack.Secrets.Where(static file => file.Kind == SecretKind.Config && IsText(file)))
            configs.Declare(
                names.KeyOf(config.Name),
                names.Declare(config.Name, new())
                    .Text("content", Encoding.UTF8.GetString(config.Content.AsSpan()))
                    .Text("template_driver", config.IsTemplate ? SecretSpec.TemplateDriver : null).Pairs("labels", ExportedNames.Own(config.Labels)));
        foreach (SecretReference file in stack.Services
            .SelectMany(static service => service.Container.Secrets).DistinctBy(static file => (file.Kind, file.Name))
            .Where(file => !stack.Secrets.Any(own => own.Kind == file.Kind && own.Name == file.Name && own.Kind == SecretKind.Config && IsText(own))))
            (file.Kind == SecretKind.Secret ? secrets : configs).Declare(names.KeyOf(file.Name), External(file.Name));
        YamlMap document = new MapWriter().Declare("services", services).Map("networks", networks).Map("volumes", volumes).Map("secrets", secrets)
            .Map("configs", configs).Build();
        return new YamlWriter(static text => text.Text.Contains('$', StringComparison.Ordinal)
            ? YamlText.Of(text.Text.Replace("$", "$$", StringComparison.Ordinal))
            : text).Write(document);
    }

    private static IEnumerable<string> Foreign(IEnumerable<string> used, IEnumerable<string> own) =>
        used.Except(own, StringComparer.Ordinal).Order(StringComparer.Ordinal);

    private static MapWriter External(string name) => new MapWriter().Flag("external", isSet: true).Text("name", name);

    private static MapWriter VolumeOf(Mount volume, ExportedNames names) =>
        volume.Storage is null && volume.VolumeLabels.Get(StackRecord.Label) is null ? External(volume.Source)
        : names.Declare(volume.Source, new()).Pairs("driver_opts", volume.Storage?.Pairs() ?? []);

    private static bool IsText(SecretSpec file) =>
        !file.Content.IsDefault && Utf8.IsValid(file.Content.AsSpan());

    private static MapWriter NetworkOf(NetworkSpec network, ExportedNames names)
    {
        MapWriter options = new(), ipv4 = new(), ipv6 = new();
        if (network.IsEncrypted) options.Text("encrypted", "");
        if (network.Mtu > 0) options.Text("com.docker.network.driver.mtu", $"{network.Mtu}");
        if (!network.Subnet.IsNone) ipv4.Text("subnet", network.Subnet.ToString());
        if (!network.Gateway.IsNone) ipv4.Text("gateway", network.Gateway.ToString());
        if (!network.IpRange.IsNone) ipv4.Text("ip_range", network.IpRange.ToString());
        ipv4.Pairs("aux_addresses", network.AuxiliaryAddresses
            .Select(static address => KeyValuePair.Create(address.Name, address.Address.ToString())));
        if (!network.Ipv6Subnet.IsNone) ipv6.Text("subnet", network.Ipv6Subnet.ToString());
        return names.Declare(network.Name, new())
            .Pairs("labels", ExportedNames.Own(network.Labels))
            .Flag("enable_ipv6", network.IsDualStack)
            .Flag("internal", network.IsInternal)
            .Flag("attachable", network.IsAttachable)
            .Map("driver_opts", options)
            .Map("ipam", new MapWriter().Maps("config", new[] { ipv4, ipv6 }.Where(static config => !config.IsEmpty)));
    }
}
