using System.Globalization;
using System.Text;
using Cluster.DockerApi.Streams;
using Cluster.Model.Time;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Cluster.DockerApi.Http;

/// <summary>One API request, with helpers to read it and to respond.</summary>
/// <param name="http">The request.</param>
/// <param name="version">The client's API version.</param>
/// <param name="names">The path parameters, keyed by their names in the route's pattern.</param>
internal sealed class ApiCall(HttpContext http, ApiVersion version, IReadOnlyDictionary<string, string> names)
{
    /// <summary>Enough for a config of the maximum size in base64, plus the other fields.</summary>
    private const int MostBodyBytes = 4 << 20;

    private const string VersionKey = "version";

    /// <summary>Zero ticks mean no time at all.</summary>
    private const long EarliestTicks = 1;

    public ApiVersion Version => version;

    public string Method => http.Request.Method;

    public CancellationToken Ct => http.RequestAborted;

    public HttpResponse Response => http.Response;

    /// <summary>Returns a path parameter.</summary>
    public string this[string name] => names[name];

    public bool Has(string name) => names.ContainsKey(name);

    /// <summary>Returns an empty string if the parameter is not given. As in Docker, the first of several values counts.</summary>
    public string Query(string name) => Queries(name).FirstOrDefault() ?? "";

    /// <summary>Returns all values of the parameter.</summary>
    public IEnumerable<string> Queries(string name) => http.Request.Query[name].OfType<string>();

    public IEnumerable<string> QueryNames => http.Request.Query.Keys;

    public string Header(string name) => http.Request.Headers[name].ToString();

    /// <summary>As in Docker, any value other than these words is true.</summary>
    public bool Flag(string name) => Query(name).Trim().ToLowerInvariant() is not ("" or "0" or "no" or "false" or "none");

    /// <summary>Returns null if the value is not given.</summary>
    public int? Number(string name) => Query(name) switch
    {
        "" => null,
        var text when int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) => number,
        var text => throw ApiException.Invalid($"{name} '{text}' is not a number"),
    };

    public ListFilters Filters(params string[] known) => ListFilters.Parse(Query("filters"), known);

    /// <summary>Returns the object version that an update is based on.</summary>
    public ulong ObjectVersion() => ulong.TryParse(Query(VersionKey), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
        ? number
        : throw ApiException.Invalid($"invalid version '{Query(VersionKey)}': the query names the Version.Index that the change was made from");

    /// <summary>
    /// Parses seconds since 1970, possibly fractional, or RFC 3339. Returns none if the parameter is not given, or
    /// is Go's zero time, which clients send for "no limit".
    /// </summary>
    public ClusterTime Time(string name)
    {
        string text = Query(name);
        if (text is "" or "0") return default;
        ClusterTime time = ReadTime(name, text);
        return time.Ticks > EarliestTicks ? time : default;
    }

    /// <summary>Parses a time as <see cref="Time"/> does, but never returns none: a filter must not match everything.</summary>
    public static ClusterTime ReadTime(string name, string text)
    {
        const NumberStyles Styles = NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign;
        if (decimal.TryParse(text, Styles, CultureInfo.InvariantCulture, out decimal seconds) && Math.Abs(seconds) < 1e11m)
            return new ClusterTime(Math.Max(EarliestTicks, DateTime.UnixEpoch.Ticks + (long)(seconds * TimeSpan.TicksPerSecond)));
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset at)
            ? new ClusterTime(Math.Max(EarliestTicks, at.UtcTicks))
            : throw ApiException.Invalid($"{name} '{text}' is not a time: write a Unix timestamp, or 2026-01-02T15:04:05Z");
    }

    /// <summary>Opens the body without a size limit or a minimum data rate.</summary>
    public Stream OpenBody()
    {
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        if (http.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate) rate.MinDataRate = null;
        return http.Request.Body;
    }

    /// <summary>Parses the body as JSON. An empty body has no fields.</summary>
    public async Task<JsonObject> BodyAsync()
    {
        using MemoryStream body = new();
        byte[] part = new byte[16 << 10];
        for (int read; (read = await http.Request.Body.ReadAsync(part, Ct)) > 0;)
        {
            if (body.Length + read > MostBodyBytes)
                throw new ApiException(413, string.Create(CultureInfo.InvariantCulture, $"the request is larger than {MostBodyBytes} bytes"));
            body.Write(part, 0, read);
        }

        if (body.Length == 0 || RequestJson.Parse(body.GetBuffer().AsSpan(0, (int)body.Length), "the request's body") is not { } json) return [];
        JsonObject content = json as JsonObject ?? throw ApiException.Invalid("the request's body is not a JSON object");
        if (Query(VersionKey).Length > 0) content.Remove(VersionKey); // dockerode says all of the query in the body, too, and the other way round
        return content;
    }

    public Task ReplyAsync(JsonNode? json, int status = 200) => ReplyAsync(Encoding.UTF8.GetBytes(JsonText.Compact(json) + "\n"), status);

    public Task ReplyAsync(LongList list) => ReplyAsync(list.End(), status: 200);

    /// <summary>Sends a list item by item, for items that are too large to be held all at once.</summary>
    public async Task ReplyAsync(IAsyncEnumerable<JsonObject> items)
    {
        http.Response.ContentType = "application/json";
        await foreach (JsonObject item in items)
            await http.Response.WriteAsync((http.Response.HasStarted ? "," : "[") + JsonText.Compact(item), Ct);
        await http.Response.WriteAsync(http.Response.HasStarted ? "]\n" : "[]\n", Ct);
    }

    private async Task ReplyAsync(ReadOnlyMemory<byte> bytes, int status)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = bytes.Length;
        await http.Response.Body.WriteAsync(bytes, Ct);
    }

    /// <summary>Responds with a status and no body.</summary>
    public Task DoneAsync(int status = 200)
    {
        http.Response.StatusCode = status;
        if (status != 204) http.Response.ContentLength = 0;
        return Task.CompletedTask;
    }

    /// <summary>Takes over the connection, which stops speaking HTTP.</summary>
    public Task<RawConnection> TakeConnectionAsync(string type, TimeProvider clock) => RawConnection.TakeAsync(http, type, clock);

    /// <summary>Begins a streaming response, and sends its headers at once.</summary>
    public async Task<Stream> BeginStreamAsync(string type)
    {
        http.Response.ContentType = type;
        await http.Response.StartAsync(Ct);
        await http.Response.Body.FlushAsync(Ct);
        return http.Response.Body;
    }
}
