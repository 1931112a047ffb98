using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Containers.Images;

namespace Cluster.Build;

/// <summary>
/// An image under construction: its layers, and its configuration including what it inherits from base images. Pure.
/// </summary>
internal sealed class StagedImage
{
    /// <summary>The field of a committed image's configuration that Docker's API shows as its parent.</summary>
    private const string ParentField = "cluster.parent";

    private readonly JsonObject _document;

    private StagedImage(JsonObject document, IReadOnlyList<DescriptorDocument> layers, IReadOnlyList<string> diffIds)
    {
        (_document, Layers, DiffIds) = (document, layers, diffIds);
        if (_document["config"] is not JsonObject) _document["config"] = new JsonObject();
        Settings = new ImageSettings(_document["config"]!.AsObject());
    }

    public IReadOnlyList<DescriptorDocument> Layers { get; private set; }

    public IReadOnlyList<string> DiffIds { get; private set; }

    public ImageSettings Settings { get; }

    /// <summary>The chain id of the layers. Empty if there are none.</summary>
    public string ChainId => DiffIds.Count == 0 ? "" : BlobDigest.ChainIds(DiffIds)[^1];

    /// <summary>The container configuration as text, for comparison.</summary>
    public string Config => _document["config"]!.ToJsonString();

    /// <summary>Empty if the image does not say.</summary>
    public string Architecture => _document["architecture"]?.ToString() ?? "";

    /// <summary>Returns an image without files.</summary>
    public static StagedImage Scratch(string architecture) => new(new JsonObject { ["architecture"] = architecture, ["os"] = "linux" }, [], []);

    public static StagedImage On(ImageLayers image, byte[] config)
    {
        JsonObject document = JsonNode.Parse(config)!.AsObject();
        document.Remove(ParentField);
        return new StagedImage(document, image.Layers, image.DiffIds);
    }

    /// <summary>Returns an independent copy.</summary>
    public StagedImage Copy() => new(_document.DeepClone().AsObject(), Layers, DiffIds);

    /// <summary>The length of the whole configuration as text, with the history.</summary>
    public int MeasureLength() => _document.ToJsonString().Length;

    /// <summary>Records a step in the history, and adds its layer if it has one.</summary>
    public void Add(string step, BuiltLayer? layer, string comment = "")
    {
        if (layer is not null)
        {
            (Layers, DiffIds) = ([.. Layers, layer.Descriptor], [.. DiffIds, layer.Digest]);
            _document["created"] = layer.CreatedAt.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture);
        }

        JsonNode entry = new JsonObject { ["created"] = _document["created"]?.DeepClone(), ["created_by"] = step };
        if (comment.Length > 0) entry["comment"] = comment;
        if (layer is null) entry["empty_layer"] = true;
        if (_document["history"] is not JsonArray) _document["history"] = new JsonArray();
        _document["history"]!.AsArray().Add(entry);
    }

    /// <summary>The base image may be for an older variant than the steps on it.</summary>
    public void SetVariant(string variant) => _document["variant"] = variant;

    public void SetAuthor(string author) => _document["author"] = author;

    public void SetParent(string digest) => _document[ParentField] = digest;

    /// <summary>Whether this image was made by the same steps as the other, with the same layers, and possibly more.</summary>
    public bool BeginsWith(StagedImage other)
    {
        JsonArray own = _document["history"] as JsonArray ?? [];
        JsonArray first = other._document["history"] as JsonArray ?? [];
        if (first.Count > own.Count || !DiffIds.Take(other.DiffIds.Count).SequenceEqual(other.DiffIds)) return false;
        return first.Zip(own).All(static pair => JsonNode.DeepEquals(pair.First, pair.Second));
    }

    /// <summary>Returns the image's configuration in its stored form.</summary>
    public byte[] ToBytes()
    {
        _document["rootfs"] = new JsonObject
        {
            ["type"] = "layers", ["diff_ids"] = new JsonArray([.. DiffIds.Select(static id => (JsonNode?)JsonValue.Create(id))]),
        };
        return Encoding.UTF8.GetBytes(_document.ToJsonString());
    }
}
