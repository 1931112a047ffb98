using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>Hides from readers what routes have taken from secrets. Pure.</summary>
public static class RouteSecrets
{
    private const string Mark = "***";

    /// <summary>A shorter value, such as <c>https</c>, is a word of many sentences.</summary>
    private const int MinLengthInText = 8;

    /// <summary>Returns a route of the table as readers may see it.</summary>
    public static RouteSpec WithoutSecrets(this RouteTable table, RouteSpec route)
    {
        ValueList<string> secrets = table.SecretValues;
        bool hasSecretMatcher = secrets.Any(secret => route.Condition.Contains(secret, StringComparison.Ordinal));
        return route with
        {
            Users = HideUsers(route.Users, secrets),
            RequestHeaders = HideHeaders(route.RequestHeaders, secrets),
            ResponseHeaders = HideHeaders(route.ResponseHeaders, secrets),
            Condition = hasSecretMatcher ? Mark : route.Condition,
            Middlewares = [.. route.Middlewares.Select(step => Hide(step, secrets))],
        };
    }

    internal static string HideInText(string text, ValueList<string> secrets) =>
        secrets
            .Where(static secret => secret.Length >= MinLengthInText)
            .Aggregate(text, static (rest, secret) => rest.Replace(secret, Mark, StringComparison.Ordinal));

    private static RouteMiddleware Hide(RouteMiddleware step, ValueList<string> secrets) =>
        step switch
        {
            BasicAuth login => login with { Users = HideUsers(login.Users, secrets) },
            HeaderChanges headers => headers with
            {
                Request = HideHeaders(headers.Request, secrets),
                Response = HideHeaders(headers.Response, secrets),
            },
            UpstreamMiddleware caller => caller with
            {
                Upstream = caller.Upstream with { Address = HideAfter('?', caller.Upstream.Address, secrets) },
            },
            _ => step,
        };

    private static ValueList<string> HideUsers(ValueList<string> users, ValueList<string> secrets) =>
        [.. users.Select(user => secrets.Contains(user) ? $"{Mark}:{Mark}" : user)];

    private static ValueList<string> HideHeaders(ValueList<string> lines, ValueList<string> secrets) =>
        [.. lines.Select(line => HideAfter(':', line, secrets))];

    private static string HideAfter(char separator, string text, ValueList<string> secrets) =>
        text.Split(separator, 2) is [var start, var rest] && secrets.Contains(rest.Trim())
            ? $"{start}{separator}{Mark}"
            : text;
}
