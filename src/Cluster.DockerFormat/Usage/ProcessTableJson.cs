namespace Cluster.DockerFormat.Usage;

/// <summary>
/// A table as <c>ps -ef</c> prints it, in the shape of Docker's API. The last column may contain spaces.
/// </summary>
public static class ProcessTableJson
{
    public static JsonObject Of(string table)
    {
        string[] lines = table.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] titles = lines.Length > 0 ? lines[0].Split(' ', StringSplitOptions.RemoveEmptyEntries) : [];
        return new JsonObject
        {
            ["Titles"] = JsonText.Of(titles),
            ["Processes"] = new JsonArray([.. lines.Skip(1).Select(line => (JsonNode)JsonText.Of(line.Split(
                ' ', titles.Length, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)))]),
        };
    }
}
