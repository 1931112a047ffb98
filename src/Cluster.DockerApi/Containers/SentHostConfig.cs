using Cluster.DockerApi.Services;
using Cluster.Model.Specs;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Keeps a client's spelling of the settings that a container stores in another form, and that never change. Terraform
/// replaces a container if it reads <c>no-new-privileges</c> where it wrote <c>no-new-privileges:true</c>.
/// </summary>
internal static class SentHostConfig
{
    private const string SecurityOpt = "SecurityOpt";

    /// <param name="host">A HostConfig that has been accepted.</param>
    public static Labels NotesOf(JsonFields host)
    {
        Dictionary<string, string> notes = [];
        SentMounts.Note(host, notes);
        if (host.Texts(SecurityOpt) is { IsEmpty: false } security)
        {
            notes[SecurityOpt] = JsonText.Compact(JsonText.Of(security));
        }

        return Labels.From(notes);
    }

    public static void Apply(JsonNode host, Labels notes)
    {
        SentMounts.Apply(host, notes);
        if (notes.Get(SecurityOpt) is { } security)
        {
            host[SecurityOpt] = RequestJson.Parse(security, SecurityOpt);
        }
    }
}
