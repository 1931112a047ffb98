using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads the top-level <c>networks</c>. Only networks that a service uses are created, plus a default one for services
/// that name none.
/// </summary>
internal sealed class NetworkSection(StackNames names)
{
    private const string BridgeOption = "com.docker.network.bridge.";

    private readonly List<NetworkSpec> _specs = [];

    public Declarations Declared { get; } = new("network", "networks");

    /// <summary>The networks that the stack itself needs. Complete once all services have been read.</summary>
    public IEnumerable<NetworkSpec> Specs => _specs.Where(spec => Declared.IsUsed(spec.Name));

    public void Read(Field section)
    {
        foreach ((string key, Field field) in section.Named()) Read(key, field);
        if (!Declared.Has(StackNames.DefaultNetwork)) Read(StackNames.DefaultNetwork, section.Map()[StackNames.DefaultNetwork]);
    }

    private void Read(string key, Field field)
    {
        FieldMap map = field.Map();
        Declaration declaration = Declared.Declare(key, map, names);
        if (!declaration.IsExternal)
        {
            ReadDriver(map["driver"]);
            if (map["enable_ipv4"].Flag() == false) map["enable_ipv4"].Error("a network always has IPv4: leave it out");
            NetworkSpec spec = new()
            {
                Name = declaration.Name,
                Labels = names.Mark(map["labels"].Pairs()),
                IsDualStack = map["enable_ipv6"].Flag() == true,
                IsInternal = map["internal"].Flag() == true,
                IsAttachable = map["attachable"].Flag() == true,
            };
            spec = IpamSection.Read(map["ipam"], ReadOptions(map["driver_opts"], spec));
            if (!spec.IsDualStack && !spec.Ipv6Subnet.IsNone)
            {
                map["ipam"].Warn($"the subnet {spec.Ipv6Subnet} has no effect without enable_ipv6: true");
                spec = spec with { Ipv6Subnet = default };
            }

            if (NetworkSpecValidator.Validate(spec) is { } error) field.Error(error.Message);
            _specs.Add(spec);
        }

        map.Done();
    }

    /// <summary>Files written for a single machine name the bridge driver.</summary>
    private static void ReadDriver(Field driver)
    {
        if (driver.Text() is not { Length: > 0 } name || name is "overlay" or "default") return;
        if (name == "bridge") driver.Warn("this has no effect: networks span all nodes");
        else driver.Error($"'{name}' is not allowed: overlay; network_mode: host gives a service the networks of its node");
    }

    private static NetworkSpec ReadOptions(Field options, NetworkSpec spec)
    {
        foreach ((string name, Field option) in options.Named())
        {
            if (name == "com.docker.network.enable_ipv6")
            {
                option.Warn("this has no effect: enable_ipv6 of the network decides");
                continue;
            }

            if (name.StartsWith(BridgeOption, StringComparison.Ordinal) && (name == BridgeOption + "name" || option.Flag() == true))
            {
                option.Warn("this has no effect: networks span all nodes");
                continue;
            }

            Result<NetworkSpec> result = NetworkOptionSyntax.Apply(spec, name, option.Text() ?? "");
            if (result.IsOk) spec = result.Value;
            else option.Error(result.Error!.Message);
        }

        return spec;
    }
}
