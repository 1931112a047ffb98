using Google.Protobuf;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads the fields of a secret or config from Docker's format.</summary>
public static class SecretReader
{
    /// <summary>Returns null if the value is not given.</summary>
    public static ByteString? Content(JsonFields json)
    {
        if (!json.Has("Data"))
        {
            return null;
        }

        try
        {
            return ByteString.FromBase64(json.Text("Data"));
        }
        catch (FormatException)
        {
            throw json.Wrong("Data", "base64-encoded content");
        }
    }

    public static bool IsTemplate(JsonFields json)
    {
        json.Only("Name", Model.Specs.SecretSpec.TemplateDriver);
        return json.Text("Name").Length > 0;
    }
}
