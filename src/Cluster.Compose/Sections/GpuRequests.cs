namespace Cluster.Compose.Sections;

/// <summary>
/// Reads <c>gpus</c> and <c>deploy.resources.reservations.devices</c>. With a count, each task gets devices of its own.
/// Named devices, and all of them, are shared with whoever else names them.
/// </summary>
internal sealed class GpuRequests
{
    private const int MaxCount = 64;

    private static readonly Dictionary<string, string> Idle = new(StringComparer.Ordinal)
    {
        ["options"] = "devices are passed through unchanged",
    };

    private readonly List<string> _named = [];
    private int _count;

    public IEnumerable<GenericResource> Reserved => _count > 0 ? [new(GpuSyntax.Kind, _count)] : [];

    public static GpuRequests Read(FieldMap service)
    {
        GpuRequests requests = new();
        Field gpus = service["gpus"];
        if (gpus.IsList)
        {
            requests.Add(gpus);
        }
        else if (gpus.Choice(("all", true)) == true)
        {
            requests._named.AddRange(GpuSyntax.First(-1));
        }

        if (service["deploy"] is { IsMap: true } deploy)
        {
            requests.Add(deploy.Map()["resources"].Map()["reservations"].Map()["devices"]);
        }

        return requests;
    }

    public ContainerSpec AddNamedTo(ContainerSpec container) =>
        container with
        {
            Privileges = container.Privileges with { Devices = [.. container.Privileges.Devices, .. _named] },
        };

    private void Add(Field list)
    {
        foreach (Field item in list.Items())
        {
            AddItem(item);
        }
    }

    private void AddItem(Field item)
    {
        FieldMap map = item.Map();
        Field capabilities = map["capabilities"];
        Field count = map["count"];
        Field ids = map["device_ids"];
        string driver = map["driver"].Text() ?? "nvidia";
        map.Done(idle: Idle);
        if (driver == "cdi")
        {
            _named.AddRange(ids.Texts());
        }
        else if (driver != "nvidia" || (capabilities.IsPresent && !capabilities.Texts().Contains("gpu")))
        {
            item.Error(
                "only GPUs of the driver nvidia are known by kind: name others with driver: cdi and "
                    + "device_ids: [VENDOR/CLASS=NAME], or count them under generic_resources with kind: VENDOR/CLASS"
            );
        }
        else if (ids.IsPresent)
        {
            _named.AddRange(ids.Texts().Select(GpuSyntax.NameOf));
        }
        else if (count.Text() is null or "all")
        {
            _named.AddRange(GpuSyntax.First(-1));
        }
        else
        {
            _count = Math.Max(_count, count.Number(least: 1, most: MaxCount) ?? 0);
        }
    }
}
