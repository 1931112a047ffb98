using System.Globalization;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cluster.Proxy.Cache;

/// <summary>Responds from the cache, or lets the task respond and stores that.</summary>
internal sealed class CacheStep(ResponseCache cache, TimeSpan defaultLifetime, RequestStep next)
{
    public Task RunAsync(ProxiedRequest request)
    {
        HttpRequest http = request.Http.Request;
        CacheKey key = new(request.Route!, request.Route!.Tasks.Generation, $"{request.Host}{request.Target}");
        if (http.Method is not ("GET" or "HEAD" or "OPTIONS"))
        {
            request.OnResponse(_ => cache.Invalidate(key));
        }

        if (!CachePolicy.MayUseCache(request))
        {
            return next(request);
        }

        foreach (CachedResponse stored in cache.Find(key))
        {
            TimeSpan age = stored.FirstAge + request.Time.GetElapsedTime(stored.RequestedAt);
            if (CachePolicy.IsFreshFor(http, age, stored.Lifetime) && stored.Variant == VariantOf(http.Headers, stored))
            {
                return ServeAsync(request, stored, age);
            }
        }

        return FetchAsync(request, key);
    }

    private static string VariantOf(IHeaderDictionary request, CachedResponse response) =>
        CachePolicy.VariantOf(request, response.Vary);

    private static Task ServeAsync(ProxiedRequest request, CachedResponse stored, TimeSpan age)
    {
        IHeaderDictionary headers = request.Http.Response.Headers;
        foreach ((string name, StringValues values) in stored.Headers)
        {
            headers[name] = values;
        }

        headers.ContentLength = null;
        headers.Age = ((long)age.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        bool isKnown =
            stored.Status == StatusCodes.Status200OK && CachePolicy.IsKnownTo(request.Http.Request, stored.Headers);
        request.BeginResponse(isKnown ? StatusCodes.Status304NotModified : stored.Status, "from the cache");
        return request.WriteBodyAsync(stored.Body);
    }

    private async Task FetchAsync(ProxiedRequest request, CacheKey key)
    {
        // Forwarding adds headers that the next request does not have yet at this step.
        HeaderDictionary given = new(request.Http.Request.Headers.ToDictionary(StringComparer.OrdinalIgnoreCase));
        bool isForbidden = false;
        request.TaskResponds = headers => isForbidden = CachePolicy.ForbidsStoring(headers);
        int version = cache.VersionOf(key);
        Stream client = request.Http.Response.Body;
        await using ResponseRecorder recorder = new(request, client, cache, defaultLifetime);
        request.Http.Response.Body = recorder;
        try
        {
            await next(request);
        }
        finally
        {
            request.Http.Response.Body = client;
        }

        if (!isForbidden && recorder.Finish() is { } response)
        {
            cache.Add(key, version, response with { Variant = VariantOf(given, response) });
        }
    }
}
