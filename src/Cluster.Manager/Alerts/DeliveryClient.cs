using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Cluster.Model.Alerts;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Cluster.Rpc;

namespace Cluster.Manager.Alerts;

/// <summary>
/// Makes one attempt to reach a receiver, within a time limit. Each attempt has its own connection. No result contains the
/// receiver's URL, credentials or template.
/// </summary>
internal sealed partial class DeliveryClient(TimeProvider time)
{
    public const string TlsError =
        "the TLS handshake failed: check the server's certificate, or give its CA with --ca-cert";

    private const int MaxResponse = 300;

    /// <summary>Shorter parts of a URL are no secret, and occur in ordinary words.</summary>
    private const int MinSecretPart = 4;

    public async Task<DeliveryResult> SendAsync(AlertMessage message, TimeSpan timeout, CancellationToken ct)
    {
        DeliveryResult result = await (
            message.Receiver.Type == ReceiverType.Smtp
                ? AttemptAsync(message.Receiver, token => SmtpDelivery.SendAsync(message, token), timeout, ct)
                : AttemptAsync(message.Receiver, token => HttpDelivery.SendAsync(message, token), timeout, ct)
        );

        // The leader reaches servers that a team does not, so a team reads none of their text.
        return message.Team is null ? result : result with { Response = "" };
    }

    public Task<DeliveryResult> PingAsync(ReceiverSpec heartbeat, TimeSpan timeout, CancellationToken ct) =>
        AttemptAsync(heartbeat, token => HttpDelivery.PingAsync(heartbeat, token), timeout, ct);

    public static X509ChainPolicy ChainPolicyOf(ReceiverSpec receiver)
    {
        if (receiver.CaCertificates.Length == 0)
        {
            return HandshakeChainPolicy.Create(roots: null);
        }

        X509Certificate2Collection roots = [];
        roots.ImportFromPem(receiver.CaCertificates);
        return HandshakeChainPolicy.Create(roots);
    }

    private async Task<DeliveryResult> AttemptAsync(
        ReceiverSpec receiver,
        Func<CancellationToken, Task<DeliveryResult>> send,
        TimeSpan timeout,
        CancellationToken ct
    )
    {
        using CancellationTokenSource limit = new(timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        DeliveryResult result;
        try
        {
            result = await send(either.Token);
        }
        catch (Exception e) // the edge: a server can make the libraries throw nearly anything
        {
            ct.ThrowIfCancellationRequested();
            result = limit.IsCancellationRequested
                ? new(DeliveryOutcome.Failed, $"no response within {GoDuration.Format(timeout)}")
                : new(DeliveryOutcome.Failed, Explain(e), e.GetBaseException().Message);
        }

        string response = AlertText.OneLine(Redact(result.Response, receiver)).Trim();
        return result with { Response = TextRules.Truncate(response, MaxResponse) };
    }

    /// <summary>The messages of exceptions contain host names and the server's text, so the stored error has neither.</summary>
    private static string Explain(Exception e) =>
        e switch
        {
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => TlsError,
            MailKit.Security.SslHandshakeException => $"{TlsError}. Port 587 usually needs smtp://, and 465 smtps://",
            _ => e.GetBaseException() switch
            {
                UnauthorizedAccessException denial => denial.Message,
                SocketException
                {
                    SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData
                } => "the host name cannot be resolved",
                SocketException socket =>
                    $"connection failed: {new SocketException((int)socket.SocketErrorCode).Message}",
                _ => "the server closed the connection, or sent an invalid response",
            },
        };

    /// <summary>Servers repeat the path, the login or the body in their responses.</summary>
    private static string Redact(string text, ReceiverSpec receiver)
    {
        Uri url = new(receiver.Url);
        IEnumerable<string> parts = url
            .PathAndQuery.Split('/', '?', '&', '=')
            .SelectMany(static part => new[] { part, Uri.UnescapeDataString(part) })
            .Where(static part => part.Length >= MinSecretPart);
        string[] logins =
            receiver.Password.Length == 0
                ? []
                :
                [
                    receiver.Password,
                    $"{receiver.Username}:{receiver.Password}",
                    $"\0{receiver.Username}\0{receiver.Password}",
                ];
        string[] secrets =
        [
            receiver.Url,
            url.Host,
            receiver.Token,
            receiver.Password,
            .. parts,
            .. TemplateWord()
                .Matches(receiver.Template)
                .Where(static word => !word.Groups["key"].Success)
                .Select(static word => word.Value)
                .Distinct(StringComparer.Ordinal),
            .. logins.Select(static login => Convert.ToBase64String(Encoding.UTF8.GetBytes(login))),
        ];
        foreach (
            string secret in secrets.Where(static one => one.Length > 0).OrderByDescending(static one => one.Length)
        )
        {
            text = text.Replace(secret, "***", StringComparison.OrdinalIgnoreCase);
        }

        return text;
    }

    /// <summary>Any longer word of a template may be a credential. The keys of its JSON stay, because errors name them.</summary>
    [GeneratedRegex(
        """[^\s"{}\[\]\\/:,]{6,}(?<key>"\s*:)?""",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex TemplateWord();
}
