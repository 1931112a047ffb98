using Cluster.DockerFormat.Reading;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;

namespace Cluster.Import.Translation;

/// <summary>Translates the services of a Swarm, and the objects that they use. Pure.</summary>
internal static class SwarmTranslator
{
    /// <summary>Returns each stack, and each service outside a stack, sorted by name.</summary>
    public static IReadOnlyList<TranslatedStack> Translate(DockerObjects docker) =>
        [
            .. docker
                .Services.OrderBy(static service => service.TextAt("Spec.Name"), StringComparer.Ordinal)
                .GroupBy(OwnerOf)
                .Select(services =>
                    Translate(new StackBuilder(services.Key.Name, services.Key.IsStack, docker), services, docker)
                )
                .OrderBy(static stack => stack.Spec.Name, StringComparer.Ordinal),
        ];

    private static (string Name, bool IsStack) OwnerOf(JsonObject service) =>
        service.MapAt("Spec.Labels").Get(StackRecord.Label) is { } stack
            ? (stack, true)
            : (service.TextAt("Spec.Name"), false);

    private static TranslatedStack Translate(StackBuilder stack, IEnumerable<JsonObject> services, DockerObjects docker)
    {
        foreach (JsonObject json in services)
        {
            Remarks remarks = stack.Remarks.About($"service {json.TextAt("Spec.Name")}");
            if (remarks.Try(() => new SwarmService(json, docker, remarks).Translate(stack.Volumes)) is not { } service)
            {
                continue;
            }

            stack.Add(service);
            foreach (SecretReference reference in service.Container.Secrets)
            {
                Remarks ofFile = remarks.About($"{SecretReferenceSyntax.Name(reference.Kind)} {reference.Name}");
                if (ofFile.Try(() => FileOf(reference, docker, ofFile)) is { } file)
                {
                    stack.Files.Add(new TranslatedFile(file, stack.IsMember(file.Labels)));
                }
            }
        }

        return stack.Build();
    }

    private static SecretSpec? FileOf(SecretReference reference, DockerObjects docker, Remarks remarks)
    {
        bool isSecret = reference.Kind == SecretKind.Secret;
        IReadOnlyList<JsonObject> files = isSecret ? docker.Secrets : docker.Configs;
        if (files.FirstOrDefault(file => file.TextAt("Spec.Name") == reference.Name) is not { } found)
        {
            remarks.Refuse("Docker no longer has it: import again");
            return null;
        }

        JsonFields json = new(found.ObjectAt("Spec"));
        json.Refuse("Driver", "use a secret that Swarm stores itself");
        SecretSpec spec = new()
        {
            Kind = reference.Kind,
            Name = json.Text("Name"),
            Labels = json.Map("Labels"),
            Content = [.. SecretReader.Content(json)?.ToByteArray() ?? []],
            IsTemplate = SecretReader.IsTemplate(json.Object("Templating")),
        };
        remarks.NoteUnread(json);
        if (isSecret && spec.IsTemplate)
        {
            remarks.Note(
                "Docker does not reveal its template: all tasks get the content that was rendered for one of them"
            );
            spec = spec with { IsTemplate = false };
        }

        // A secret's content is read later, and an empty secret is invalid.
        remarks.Check(SecretSpecValidator.Validate(isSecret ? spec with { Content = [0] } : spec));
        return spec;
    }
}
