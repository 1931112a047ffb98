using Cluster.DockerFormat.Reading;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Validation;

namespace Cluster.Import.Translation;

/// <summary>Translates one of Docker's overlay or bridge networks to an overlay network.</summary>
internal sealed class NetworkTranslator(JsonObject network, DockerObjects docker, Remarks remarks)
{
    private const string DefaultSwarmPool = "10.0.0.0/8";

    private readonly string _name = network.TextAt("Name");
    private readonly string _driver = network.TextAt("Driver");

    public NetworkSpec? Translate(string stack)
    {
        if (_driver is not (NetworkJson.Driver or NetworkJson.LocalDriver))
        {
            remarks.Refuse(
                $"the driver {_driver} is not supported: move its services to an overlay, bridge or host network"
            );
            return null;
        }

        JsonObject body = network.DeepClone().AsObject();
        body.Remove("Scope");
        DropOptions(body.ObjectAt("Options"));
        remarks.Drop(body.ObjectAt("IPAM"), "Options");
        body.ObjectAt("IPAM")["Config"] = new JsonArray([
            .. RequestedRanges().Select(static range => range.DeepClone()),
        ]);

        JsonFields json = new(body);
        json.Pass("Id", "Created", "Containers", "Peers", "Services", "Status");
        NetworkSpec spec = NetworkReader.Read(json).Spec;
        spec = spec with { Labels = ComposeLabels.ForStack(spec.Labels) };
        remarks.NoteUnread(json);
        remarks.Check(NetworkSpecValidator.Validate(spec));
        if (spec.Subnet.IsNone && network.At("IPAM").Objects("Config").FirstOrDefault() is { } old)
        {
            remarks.Note($"it gets a new subnet instead of {old.TextAt("Subnet")}");
        }

        NoteOtherUsers(stack);
        return spec;
    }

    private void DropOptions(JsonObject options)
    {
        // Docker adds these itself. The last two repeat fields of the network.
        options.Remove("com.docker.network.driver.overlay.vxlanid_list");
        options.Remove("com.docker.network.enable_ipv4");
        options.Remove("com.docker.network.enable_ipv6");
        if (options.ContainsKey("encrypted"))
        {
            // Docker encrypts whatever the value is.
            options["encrypted"] = "";
        }

        foreach ((string key, JsonNode? value) in options.ToArray())
        {
            if (NetworkOptionSyntax.Apply(new NetworkSpec { Name = _name }, key, $"{value}").IsOk)
            {
                continue;
            }

            options.Remove(key);
            if (RestrictsAccess(key, $"{value}"))
            {
                remarks.Refuse(
                    $"the option {key} is not supported, and it restricts access: create the network without it"
                );
            }
            else
            {
                remarks.NoteDropped($"the option {key}");
            }
        }
    }

    private static bool RestrictsAccess(string option, string value) =>
        option switch
        {
            "com.docker.network.bridge.host_binding_ipv4" => value != "0.0.0.0",
            "com.docker.network.bridge.enable_icc" or "com.docker.network.bridge.enable_ip_masquerade" => value
                is not ("true" or "1"),
            _ => false,
        };

    /// <summary>
    /// Returns the address ranges that the user set. Those that Docker chose may be taken in the cluster.
    /// </summary>
    private IEnumerable<JsonObject> RequestedRanges()
    {
        // A network shows only what was allocated, but a Swarm task also shows what was requested.
        JsonNode? ofTask = docker
            .Tasks.SelectMany(static task => task.Objects("NetworksAttachments"))
            .FirstOrDefault(attachment => attachment.TextAt("Network.ID") == network.TextAt("Id"));
        foreach (JsonObject range in network.CopyAt("IPAM").Objects("Config"))
        {
            Subnet subnet = AddressSyntax.Range(range.TextAt("Subnet")).OrRefuse("Subnet");
            bool isRequested = ofTask
                .At("Network.Spec.IPAMOptions")
                .Objects("Configs")
                .Any(config => config.TextAt("Subnet") == range.TextAt("Subnet"));
            bool hasDefaultGateway = range.TextAt("Gateway").Split('/')[0] == subnet.At(1).ToString();
            bool isPlain = hasDefaultGateway && !range.IsSet("IPRange") && !range.IsSet("AuxiliaryAddresses");
            bool isAutomatic = ofTask is null ? isPlain && LooksAutomatic(subnet) : !isRequested;
            if (isAutomatic)
            {
                continue;
            }

            if (hasDefaultGateway)
            {
                range.Remove("Gateway");
            }

            yield return range;
        }
    }

    private bool LooksAutomatic(Subnet subnet)
    {
        if (_driver == NetworkJson.Driver)
        {
            return docker.AddressPools.DefaultIfEmpty(DefaultSwarmPool).Any(IsIn);
        }

        // Docker allows static addresses only in a subnet that the user set.
        if (docker.Containers.Any(container => EndpointOf(container).IsSet("IPAMConfig")))
        {
            return false;
        }

        return subnet.PrefixLength switch
        {
            16 => IsIn("172.16.0.0/12"),
            20 => IsIn("192.168.0.0/16"),
            _ => false,
        };

        bool IsIn(string pool) => Subnet.TryParse(pool, out Subnet parsed) && parsed.Contains(subnet.First);
    }

    private void NoteOtherUsers(string stack)
    {
        string[] others =
        [
            .. docker
                .Containers.Where(container => container.IsSet("State.Running") && EndpointOf(container) is not null)
                .Select(OwnerOf)
                .Except([stack])
                .Order(StringComparer.Ordinal),
        ];
        if (others.Length > 0)
        {
            remarks.Note(
                $"it is not connected to Docker's network of this name, which is also used by {string.Join(", ", others)}",
                others
            );
        }
    }

    private JsonNode? EndpointOf(JsonObject container) => container.ObjectAt("NetworkSettings.Networks")[_name];

    private static string OwnerOf(JsonObject container)
    {
        string[] keys = [StackRecord.Label, SwarmService.ContainerLabel, ComposeLabels.Project];
        return keys.Select(container.Label)
            .FirstOrDefault(static name => name.Length > 0, ComposeContainer.NameOf(container));
    }
}
