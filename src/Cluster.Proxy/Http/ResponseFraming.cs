using System.Net.Http.Headers;

namespace Cluster.Proxy.Http;

/// <summary>Corrects the mistakes in a response's length that browsers accept and Kestrel refuses to send.</summary>
internal static class ResponseFraming
{
    private const string Length = "Content-Length";

    /// <exception cref="InvalidDataException">The response has different lengths.</exception>
    public static void Repair(HttpResponseMessage response)
    {
        if (response.StatusCode == HttpStatusCode.ResetContent)
        {
            response.Content.Dispose();
            response.Content = null;
            return;
        }

        HttpContentHeaders headers = response.Content.Headers;
        if (response.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.SwitchingProtocols)
        {
            headers.Remove(Length);
            return;
        }

        if (!headers.NonValidated.TryGetValues(Length, out HeaderStringValues lengths) || lengths.Count == 1)
        {
            return;
        }

        if (lengths.Distinct(StringComparer.Ordinal).ToArray() is not [var length])
        {
            throw new InvalidDataException("it has different content lengths");
        }

        headers.Remove(Length);
        headers.TryAddWithoutValidation(Length, length);
    }
}
