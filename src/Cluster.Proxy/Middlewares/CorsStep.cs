using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Model.Routes.Middlewares;
using Cluster.Model.Specs;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cluster.Proxy.Middlewares;

/// <summary>Responds to preflight requests, which carry no credentials, and adds the CORS headers to other responses.</summary>
internal sealed class CorsStep(Cors options, RequestStep next)
{
    private readonly Regex[] _patterns = [.. options.OriginPatterns.Select(RouteValidator.Compile)];

    public Task RunAsync(ProxiedRequest request)
    {
        IHeaderDictionary given = request.Http.Request.Headers;
        string? origin = Allowed(given.Origin.ToString());
        request.OnResponse(headers => AddHeaders(headers, origin));
        bool asksForMethod = given.Origin.Count > 0 && given.AccessControlRequestMethod.Count > 0;
        if (!asksForMethod || !HttpMethods.IsOptions(request.Http.Request.Method))
        {
            return next(request);
        }

        IHeaderDictionary response = request.Http.Response.Headers;
        response.AccessControlAllowMethods = ListOf(options.Methods, given.AccessControlRequestMethod);
        response.AccessControlAllowHeaders = ListOf(options.Headers, given.AccessControlRequestHeaders);
        if (options.MaxAge > TimeSpan.Zero)
        {
            response.AccessControlMaxAge = ((long)options.MaxAge.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        }

        request.BeginResponse(
            StatusCodes.Status200OK,
            origin is null ? "CORS preflight: the origin is not allowed" : "CORS preflight"
        );
        return Task.CompletedTask;
    }

    private static string? ListOf(ValueList<string> allowed, StringValues requested)
    {
        string list = allowed == Cors.AsRequested ? requested.ToString() : string.Join(',', allowed);
        return IsSendable(list) ? list : null;
    }

    private static bool IsSendable(string value) =>
        value.Length > 0 && !value.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Returns the value of Access-Control-Allow-Origin, or null.</summary>
    private string? Allowed(string origin)
    {
        if (options.Origins.Contains(origin, StringComparer.OrdinalIgnoreCase))
        {
            return origin;
        }

        if (options.Origins.Contains(Cors.AnyOrigin, StringComparer.Ordinal))
        {
            return Cors.AnyOrigin;
        }

        return IsSendable(origin) && Array.Exists(_patterns, pattern => pattern.IsMatch(origin)) ? origin : null;
    }

    private void AddHeaders(IHeaderDictionary headers, string? origin)
    {
        // The route's list replaces the task's, which may allow every origin.
        if (!options.Origins.IsEmpty || _patterns.Length > 0)
        {
            headers.AccessControlAllowOrigin = origin;
        }

        HeaderRules.AddVary(headers, "Origin");
        if (options.AllowsCredentials)
        {
            headers.AccessControlAllowCredentials = "true";
        }

        if (!options.ExposedHeaders.IsEmpty)
        {
            headers.AccessControlExposeHeaders = string.Join(',', options.ExposedHeaders);
        }
    }
}
