using Cluster.DockerFormat.Reading;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Import.Translation;

/// <summary>Translates one Swarm service.</summary>
internal sealed class SwarmService(JsonObject service, DockerObjects docker, Remarks remarks)
{
    /// <summary>The label of a task's container that names its service.</summary>
    public const string ContainerLabel = "com.docker.swarm.service.name";

    private readonly JsonObject[] _tasks =
    [
        .. docker.Tasks.Where(task => task.TextAt("ServiceID") == service.TextAt("ID")),
    ];

    /// <summary>Returns null if the service is left out.</summary>
    public ServiceSpec? Translate(VolumeTranslator volumes)
    {
        CheckUpdate();
        if (WithoutRerun(Read()) is not { } spec)
        {
            return null;
        }

        return spec with
        {
            Ports = WithChosenPorts(spec.Ports),
            Container = spec.Container with
            {
                Mounts = new SwarmMounts(spec, docker, remarks).Translate(volumes),
                Secrets = [.. spec.Container.Secrets.Select(static file => file with { Id = default })],
            },
        };
    }

    private ServiceSpec Read()
    {
        JsonObject body = service.CopyAt("Spec");
        JsonObject template = body.ObjectAt("TaskTemplate");
        foreach (JsonObject attachment in template.Objects("Networks").Concat(body.Objects("Networks")))
        {
            attachment["Target"] = NetworkNameOf(attachment.TextAt("Target"));
            remarks.Drop(attachment, "DriverOpts");
        }

        // Options without a driver are for the engine's default driver.
        if (template.IsSet("LogDriver") && !template.IsSet("LogDriver.Name"))
        {
            template.ObjectAt("LogDriver")["Name"] = LogDriver.JsonFile;
        }

        remarks.Drop(template.ObjectAt("Resources"), "MemorySwappiness");
        ServiceDifferences.NoteUnsetVariables(template.TextsAt("ContainerSpec.Env"), remarks);
        JsonFields json = new(body);
        ServiceSpec spec = ServiceReader.Read(json);
        remarks.NoteUnread(json);

        // Swarm ignores a preference that is not about a label.
        string[] ignored =
        [
            .. spec.Placement.SpreadOver.Where(static key =>
                !key.Contains(".labels.", StringComparison.OrdinalIgnoreCase)
            ),
        ];
        foreach (string key in ignored)
        {
            remarks.NoteDropped($"spreading over {key}");
        }

        return spec with
        {
            Placement = spec.Placement with { SpreadOver = [.. spec.Placement.SpreadOver.Except(ignored)] },
        };
    }

    /// <summary>
    /// In a Swarm, <c>host</c> and <c>bridge</c> have ids that <c>docker network ls</c> hides, but tasks show.
    /// </summary>
    private string NetworkNameOf(string id)
    {
        JsonObject? network = docker.Networks.FirstOrDefault(one => one.TextAt("Id") == id);
        JsonObject? attachment = _tasks
            .SelectMany(static task => task.Objects("NetworksAttachments"))
            .FirstOrDefault(one => one.TextAt("Network.ID") == id);
        return network?.TextAt("Name") ?? attachment?.TextAt("Network.Spec.Name") ?? id;
    }

    private void CheckUpdate()
    {
        switch (service.TextAt("UpdateStatus.State"))
        {
            case "updating" or "rollback_started":
                remarks.Refuse("an update is in progress: wait until it has finished, or roll it back");
                break;
            case "paused" or "rollback_paused":
                remarks.Note("its last update is paused after a failure: all tasks get the settings of that update");
                break;
        }
    }

    /// <summary>
    /// A job or a one-shot service runs as soon as it is created, which could repeat a migration or a mailing.
    /// </summary>
    private ServiceSpec? WithoutRerun(ServiceSpec spec)
    {
        bool isActive = _tasks.Any(IsActive);
        bool canFinish =
            spec.Mode.IsJob() || spec.Restart.Condition != RestartCondition.Any || spec.Restart.MaxAttempts > 0;
        if (spec.Mode.IsJob())
        {
            // Swarm reports update policies for jobs, but never applies them.
            spec = spec with { Update = new(), Rollback = new() };
            remarks.Note("a job runs again whenever it is changed");
        }

        if (!canFinish || spec.Replicas == 0)
        {
            return spec;
        }

        if (isActive)
        {
            if (spec.Mode.IsJob())
            {
                remarks.Refuse("the job is running: wait until it has finished, or remove it");
            }
            else if (
                spec.Restart.Condition == RestartCondition.None
                || _tasks.Any(static task => task.TextAt("Status.State") == "complete")
            )
            {
                remarks.Note("all its tasks start again, including any that have finished");
            }

            return spec;
        }

        if (spec.Mode.IsGlobal())
        {
            remarks.Note("it has finished, and is left out with its own volumes so that it does not run again");
            return null;
        }

        remarks.Note(
            "it has finished, and gets 0 replicas so that it does not run again; deploying its Compose file runs it"
        );
        return spec with { Replicas = 0 };
    }

    private static bool IsActive(JsonObject task) =>
        task.TextAt("DesiredState") switch
        {
            "shutdown" or "remove" => false,
            _ => task.TextAt("Status.State") is not ("complete" or "shutdown" or "failed" or "rejected" or "orphaned"),
        };

    /// <summary>Clients know the ports that Swarm chose, so these keep their numbers.</summary>
    private ValueList<PortSpec> WithChosenPorts(ValueList<PortSpec> ports)
    {
        ValueList<PortSpec> actual = EndpointReader.PortsOf(new JsonFields(service.ObjectAt("Endpoint")));
        List<PortSpec> result = [.. ports.Where(static port => port.PublishedPort > 0)];
        foreach (PortSpec port in ports.Where(static port => port.PublishedPort == 0))
        {
            PortSpec chosen = actual.Except(result).FirstOrDefault(one => one with { PublishedPort = 0 } == port, port);
            ServiceDifferences.NoteChosenPort(chosen, remarks);
            result.Add(chosen);
        }

        return [.. result];
    }
}
