using Cluster.DockerFormat.Reading;
using Cluster.Model;

namespace Cluster.Import.Translation;

/// <summary>
/// Collects the notes and obstacles of one stack. Each instance writes about one of the stack's objects.
/// </summary>
internal sealed record Remarks(string Subject)
{
    private readonly List<Remark> _notes = [];
    private readonly List<Remark> _obstacles = [];

    public IEnumerable<Remark> Notes => _notes.Distinct();

    public IEnumerable<Remark> Obstacles => _obstacles.Distinct();

    /// <summary>Returns an instance that adds to the same lists.</summary>
    public Remarks About(string subject) => this with { Subject = subject };

    /// <param name="staying">See <see cref="Remark.Staying"/>.</param>
    public void Note(string text, params string[] staying) => _notes.Add(new(Subject, text) { Staying = [.. staying] });

    public void Refuse(string text) => _obstacles.Add(new(Subject, text));

    public void Check(ClusterError? error)
    {
        if (error is not null)
        {
            RefuseSetting(error.Message);
        }
    }

    /// <summary>Runs a reader. If it rejects its input, that is an obstacle, and the result is null.</summary>
    public T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (ApiException e)
        {
            RefuseSetting(e.Message);
            return null;
        }
    }

    /// <summary>Names the fields without their values, which may be confidential.</summary>
    public void NoteUnread(JsonFields json)
    {
        foreach (string path in json.Unread())
        {
            NoteDropped(path);
        }
    }

    /// <summary>Removes settings that a reader would reject, although the object works without them.</summary>
    public void Drop(JsonObject json, params string[] names)
    {
        foreach (string name in names)
        {
            if (json.Remove(name, out JsonNode? value) && !JsonFields.IsNothing(value))
            {
                NoteDropped(name);
            }
        }
    }

    public void NoteDropped(string setting) => Note($"{setting} is not supported and is left out");

    private void RefuseSetting(string reason) => Refuse($"{reason} (change this in Docker, then import again)");
}
