using System.Text;

namespace Cluster.DockerApi.Http;

/// <summary>
/// A JSON list that is serialized as it is built. As objects, the items would survive several garbage collections,
/// which would dominate the cost.
/// </summary>
internal sealed class LongList
{
    private readonly MemoryStream _text = new();

    public void Add(JsonObject json)
    {
        _text.WriteByte((byte)(_text.Length == 0 ? '[' : ','));
        _text.Write(Encoding.UTF8.GetBytes(JsonText.Compact(json)));
    }

    public ReadOnlyMemory<byte> End()
    {
        _text.Write(_text.Length == 0 ? "[]\n"u8 : "]\n"u8);
        return _text.GetBuffer().AsMemory(0, (int)_text.Length);
    }
}
