using System.Text;
using Cluster.DockerApi.Streams;

namespace Cluster.DockerApi.Build;

/// <summary>Streams a build's progress to the client, as one line of JSON per update.</summary>
/// <param name="call">The client's request.</param>
/// <param name="isQuiet">Whether the client wants only the image id, and the rest only on failure.</param>
internal sealed class BuildAnswer(ApiCall call, bool isQuiet)
{
    private const int ShortId = 12;

    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly StringBuilder _untold = new();
    private readonly JsonLines _lines = new(call);

    public async Task PrintAsync(ReadOnlyMemory<byte> output)
    {
        char[] text = new char[Encoding.UTF8.GetMaxCharCount(output.Length)];
        string said = new(text, 0, _decoder.GetChars(output.Span, text, flush: false));
        if (isQuiet) _untold.Append(said);
        else if (said.Length > 0) await SayAsync(said);
    }

    /// <summary>If nothing has been sent yet, the failure can still be an HTTP status.</summary>
    public async Task FailAsync(string message, int exitCode)
    {
        if (!_lines.HasBegun && _untold.Length == 0) throw ApiException.Invalid(message);
        if (_untold.Length > 0) await SayAsync(_untold.ToString());
        await _lines.FailAsync(message, exitCode);
    }

    public async Task EndAsync(string digest, IEnumerable<string> names)
    {
        await _lines.WriteAsync(new JsonObject { ["aux"] = new JsonObject { ["ID"] = digest } });
        if (isQuiet)
        {
            await SayAsync(digest + "\n");
            return;
        }

        await SayAsync($"Successfully built {digest["sha256:".Length..][..ShortId]}\n");
        foreach (string name in names) await SayAsync($"Successfully tagged {ImageReference.Parse(name).Value.Familiar}\n");
    }

    private Task SayAsync(string text) => _lines.WriteAsync(new JsonObject { ["stream"] = text });
}
