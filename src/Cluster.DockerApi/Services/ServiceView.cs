using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerApi.Services;

/// <summary>Shows a service to one client of Docker's API.</summary>
internal static class ServiceView
{
    public static JsonObject Of(
        ServiceRecord service,
        IReadOnlyDictionary<NetworkId, NetworkRecord> networks,
        ApiCall call
    )
    {
        JsonObject json = ServiceJson.Of(service, networks);
        json["Spec"] = SpecOf(service.Spec, service.ClientNotes, call);

        // In Docker an update that changes nothing has a previous spec too: tools compare it to learn what changed.
        bool isRepeated = service.RepeatedAt > service.SpecVersion;
        if ((isRepeated ? service.Spec : service.PreviousSpec) is { } previous)
        {
            json["PreviousSpec"] = SpecOf(previous, service.ClientNotes, call);
        }

        JsonNode endpoint = json["Endpoint"]!;
        endpoint["Ports"] = InOrderOf(service.Spec, endpoint);
        SentForm.AddPortNames(endpoint, service.ClientNotes);
        SentForm.AddPortNames(endpoint["Spec"], service.ClientNotes);
        if (call.Version.Minor < 41 && service.Spec.Mode is ServiceMode.ReplicatedJob or ServiceMode.GlobalJob)
        {
            json.Remove("JobStatus");
        }

        return json;
    }

    /// <summary>Adds the fields that Docker always has, and removes the bridge, which Docker does not list.</summary>
    public static void CompleteTemplate(JsonObject template)
    {
        template["Runtime"] = "container";
        template["ContainerSpec"]!["Isolation"] = "default";
        if (template["Networks"] is JsonArray { Count: 1 } only && (string?)only[0]!["Target"] == "bridge")
        {
            template.Remove("Networks");
        }
    }

    private static JsonObject SpecOf(ServiceSpec spec, Labels notes, ApiCall call)
    {
        JsonObject json = ServiceJson.Of(spec);
        JsonObject template = json["TaskTemplate"]!.AsObject();
        CompleteTemplate(template);
        SentForm.AddGiven(json, notes);

        // Without an UpdateConfig, 'docker service update --update-delay' would also set the parallelism to 0, which
        // replaces all tasks at once.
        if (!call.Flag("insertDefaults") && !call.IsDockerCommand())
        {
            SentForm.RemoveOmitted(json, spec, notes);
        }

        if (call.IsGoLibrary())
        {
            template["ContainerSpec"]!["Image"] = SentForm.ImageOf(spec, notes);
        }

        FieldHistory.Hide(json, call.Version);
        return json;
    }

    /// <summary>The record lists the routing mesh's ports before those of hosts.</summary>
    private static JsonArray InOrderOf(ServiceSpec spec, JsonNode endpoint)
    {
        List<JsonObject> left = [.. endpoint.Objects("Ports")];
        JsonArray ordered = [];
        foreach (PortSpec port in spec.Ports)
        {
            string mode = port.Mode == PublishMode.Host ? "host" : "ingress";
            if (left.Find(shown => (string?)shown["PublishMode"] == mode) is { } next)
            {
                left.Remove(next);
                ordered.Add(next.DeepClone());
            }
        }

        return ordered;
    }
}
