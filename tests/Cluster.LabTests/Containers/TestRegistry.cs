using System.Globalization;
using System.Net;
using Cluster.Testing;

namespace Cluster.LabTests.Containers;

/// <summary>A registry on this machine that can be told to break off, or to send something else.</summary>
internal sealed class TestRegistry : IAsyncDisposable
{
    private const int MostAttempts = 10;

    private readonly HttpListener _listener;
    private readonly Dictionary<string, byte[]> _contents = new(StringComparer.Ordinal);
    private readonly Task _serving;
    private int _breaksLeft;

    public TestRegistry()
    {
        (_listener, Address) = Listen();
        _serving = ServeAsync();
    }

    /// <summary>What names of its images begin with.</summary>
    public string Address { get; }

    /// <summary>From where on blobs were asked for, other than from their beginning.</summary>
    public List<string> Ranges { get; } = [];

    public int ManifestDownloads { get; private set; }

    /// <summary>Runs when a blob has broken off. No request is answered meanwhile.</summary>
    public Func<Task> AfterBreak { get; set; } = () => Task.CompletedTask;

    /// <summary>So many blobs break off in their middle.</summary>
    public void BreakOff(int times) => _breaksLeft = times;

    /// <summary>Gives the digest.</summary>
    public string Push(string path, string tag, BusyboxImage image)
    {
        (string target, IReadOnlyDictionary<string, byte[]> parts) = image.BuildParts();
        foreach ((string digest, byte[] content) in parts)
            foreach (string kind in (string[])["blobs", "manifests"]) _contents[$"/v2/{path}/{kind}/{digest}"] = content;
        _contents[$"/v2/{path}/manifests/{tag}"] = _contents[$"/v2/{path}/manifests/{target}"];
        return target;
    }

    /// <summary>Adds an image with one layer of any media type.</summary>
    public void Push(string path, string tag, string layerType, byte[] layer, string diffId)
    {
        byte[] config = System.Text.Encoding.UTF8.GetBytes($$$"""{"os":"linux","rootfs":{"diff_ids":["{{{diffId}}}"]}}""");
        string configDescriptor = Add("application/vnd.docker.container.image.v1+json", config);
        _contents[$"/v2/{path}/manifests/{tag}"] = System.Text.Encoding.UTF8.GetBytes(
            $$"""{"schemaVersion":2,"config":{{configDescriptor}},"layers":[{{Add(layerType, layer)}}]}""");

        string Add(string type, byte[] content)
        {
            string digest = Cluster.Containers.Images.BlobDigest.Of(content);
            _contents[$"/v2/{path}/blobs/{digest}"] = content;
            return $$"""{"mediaType":"{{type}}","digest":"{{digest}}","size":{{content.Length}}}""";
        }
    }

    /// <summary>Others may take a port that was free a moment ago.</summary>
    private static (HttpListener Listener, string Address) Listen()
    {
        for (int attempt = 1; ; attempt++)
        {
            string address = string.Create(CultureInfo.InvariantCulture, $"localhost:{FreePorts.Next()}");
            HttpListener listener = new();
            listener.Prefixes.Add($"http://{address}/");
            try
            {
                listener.Start();
                return (listener, address);
            }
            catch (HttpListenerException) when (attempt < MostAttempts)
            {
                listener.Close();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            HttpListenerContext context;
            try
            {
                context = await _listener.GetContextAsync();
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
            {
                return;
            }

            try
            {
                await AnswerAsync(context);
            }
            catch (Exception e) when (e is HttpListenerException or IOException or ObjectDisposedException)
            {
                // Who asked has gone.
            }
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        string path = context.Request.Url!.AbsolutePath;
        if (!_contents.TryGetValue(path, out byte[]? content))
        {
            context.Response.StatusCode = 404;
            context.Response.Close();
            return;
        }

        if (context.Request.HttpMethod == "HEAD")
        {
            context.Response.AddHeader("Docker-Content-Digest", Cluster.Containers.Images.BlobDigest.Of(content));
            context.Response.ContentLength64 = 0;
            context.Response.Close();
            return;
        }

        if (path.Contains("/manifests/", StringComparison.Ordinal)) ManifestDownloads++;
        int from = 0;
        if (context.Request.Headers["Range"] is { } range)
        {
            lock (Ranges) Ranges.Add(range);
            from = int.Parse(range["bytes=".Length..^1], CultureInfo.InvariantCulture);
            context.Response.StatusCode = 206;
        }

        int length = content.Length - from;
        context.Response.ContentLength64 = length;
        bool isBroken = path.Contains("/blobs/", StringComparison.Ordinal) && length > 100_000 && _breaksLeft-- > 0;
        context.Response.OutputStream.Write(content, from, isBroken ? length / 2 : length);
        if (isBroken) context.Response.Abort();
        else context.Response.Close();
        if (isBroken) await AfterBreak();
    }
}
