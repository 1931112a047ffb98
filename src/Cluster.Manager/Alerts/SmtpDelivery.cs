using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using Cluster.Model.Alerts;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Cluster.Manager.Alerts;

/// <summary>Sends a message as a mail. It uses MailKit, because the framework's client has no implicit TLS and no private CA.</summary>
internal static class SmtpDelivery
{
    private const int SubmissionPort = 587;
    private const int ImplicitTlsPort = 465;
    private const int FirstPermanentCode = 500;

    /// <summary>For all that the server sends, including its certificates.</summary>
    private const int MaxResponseBytes = 256 * 1024;

    public static async Task<DeliveryResult> SendAsync(AlertMessage message, CancellationToken ct)
    {
        ReceiverSpec receiver = message.Receiver;
        Uri url = new(receiver.Url);
        SecureSocketOptions tls = TlsOf(url, receiver);
        int port = PortOf(url);

        using Socket socket = message.Team is { } team
            ? await team.ConnectAsync(new(url.IdnHost, port), ct)
            : new(SocketType.Stream, ProtocolType.Tcp);
        if (!socket.Connected)
        {
            await socket.ConnectAsync(url.IdnHost, port, ct);
        }

        await using LimitedNetworkStream connection = new(socket, MaxResponseBytes);
        using Client client = new(receiver);
        client.ServerCertificateValidationCallback = static (_, _, _, errors) => errors == SslPolicyErrors.None;
        try
        {
            await client.ConnectAsync(connection, url.IdnHost, port, tls, ct);
            if (receiver.Username.Length > 0)
            {
                await client.AuthenticateAsync(receiver.Username, receiver.Password, ct);
            }

            using MimeMessage mail = MailOf(message);
            string response = await client.SendAsync(mail, ct);
            await client.DisconnectAsync(quit: true, ct); // ignores errors and cancellation: the server has the mail
            if (client.LastRefusal is not { } refusal)
            {
                return new(DeliveryOutcome.Delivered, Response: $"SMTP 250 {response}");
            }

            return new(
                DeliveryOutcome.Delivered,
                $"the server refuses the recipients {string.Join(", ", client.Refused)}",
                string.Create(CultureInfo.InvariantCulture, $"SMTP {(int)refusal.StatusCode} {refusal.Response}")
            );
        }
        catch (NotSupportedException e)
        {
            string error = client.IsConnected
                ? "the server offers no supported way to log in"
                : "the server does not offer STARTTLS: use smtps://, or --no-tls on a trusted network";
            return new(DeliveryOutcome.Failed, error, e.Message);
        }
        catch (AuthenticationException e)
        {
            return new(DeliveryOutcome.Failed, "the server refuses the user name or the password", e.Message);
        }
        catch (MailKit.ServiceNotAuthenticatedException e)
        {
            return new(DeliveryOutcome.Failed, "SMTP 530: the server requires a login or TLS", e.Message);
        }
        catch (SmtpCommandException e)
        {
            return ResultOf(e);
        }
    }

    public static int PortOf(Uri url) =>
        url switch
        {
            { IsDefaultPort: false } => url.Port,
            { Scheme: "smtps" } => ImplicitTlsPort,
            _ => SubmissionPort,
        };

    public static MimeMessage MailOf(AlertMessage message)
    {
        string domain = message.Receiver.MailFrom.Split('@')[1];
        bool isResolved = message.Status == MessageStatus.Resolved;
        MimeMessage mail = new()
        {
            // Mail programs would decode "=?" as the start of an encoded word, which can contain any character.
            Subject = AlertText.TitleOf(message).Replace("=?", "= ?", StringComparison.Ordinal),
            MessageId = $"{message.Id}@{domain}",
            Date = (isResolved ? message.Alert.ResolvedAt : message.Alert.FiredAt).ToUtc(),
            Body = new TextPart("plain")
            {
                Text = AlertText.BodyOf(message),
                ContentTransferEncoding = ContentEncoding.QuotedPrintable,
            },
        };
        mail.From.Add(new MailboxAddress("", message.Receiver.MailFrom));
        mail.To.AddRange(message.Receiver.MailTo.Select(static address => new MailboxAddress("", address)));
        mail.Headers.Add("Auto-Submitted", "auto-generated");
        if (isResolved)
        {
            string firing = $"{(message.Alert with { IsSent = false }).MessageId}@{domain}";
            mail.InReplyTo = firing;
            mail.References.Add(firing);
        }

        return mail;
    }

    private static SecureSocketOptions TlsOf(Uri url, ReceiverSpec receiver)
    {
        if (url.Scheme == "smtps")
        {
            return SecureSocketOptions.SslOnConnect;
        }

        return receiver.HasNoTls ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
    }

    private static DeliveryResult ResultOf(SmtpCommandException e)
    {
        int code = (int)e.StatusCode;
        string refused = e.ErrorCode switch
        {
            SmtpErrorCode.SenderNotAccepted => "the sender",
            SmtpErrorCode.RecipientNotAccepted => "the recipients",
            SmtpErrorCode.MessageNotAccepted => "the message",
            _ => "a command",
        };
        bool isAboutMessage = e.ErrorCode == SmtpErrorCode.MessageNotAccepted && code >= FirstPermanentCode;
        string error = string.Create(CultureInfo.InvariantCulture, $"SMTP {code}: the server refuses {refused}");
        return new(isAboutMessage ? DeliveryOutcome.Rejected : DeliveryOutcome.Failed, error, e.Message);
    }

    /// <summary>Trusts the receiver's CA, and lets one unknown recipient not keep the mail from the others.</summary>
    private sealed class Client(ReceiverSpec receiver) : SmtpClient
    {
        public SmtpResponse? LastRefusal { get; private set; }

        public List<string> Refused { get; } = [];

        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host,
            RemoteCertificateValidationCallback remoteCertificateValidationCallback
        ) =>
            new()
            {
                TargetHost = host,
                CertificateChainPolicy = DeliveryClient.ChainPolicyOf(receiver),
                RemoteCertificateValidationCallback = remoteCertificateValidationCallback,
            };

        protected override void OnRecipientNotAccepted(
            MimeMessage message,
            MailboxAddress mailbox,
            SmtpResponse response
        )
        {
            // After a temporary refusal the whole mail is tried again. Nobody has got it yet.
            if ((int)response.StatusCode < FirstPermanentCode)
            {
                base.OnRecipientNotAccepted(message, mailbox, response);
            }

            LastRefusal = response;
            Refused.Add(mailbox.Address);
        }

        protected override void OnNoRecipientsAccepted(MimeMessage message) =>
            throw new SmtpCommandException(
                SmtpErrorCode.RecipientNotAccepted,
                LastRefusal!.StatusCode,
                LastRefusal.Response
            );
    }

    /// <summary>MailKit would keep an endless response in memory.</summary>
    private sealed class LimitedNetworkStream(Socket socket, int maxBytes) : NetworkStream(socket)
    {
        private long _received;

        public override Task<int> ReadAsync(
            byte[] buffer,
            int offset,
            int count,
            CancellationToken cancellationToken
        ) => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            int count = await base.ReadAsync(buffer, cancellationToken);
            _received += count;
            return _received <= maxBytes ? count : throw new IOException("the server's responses are too long");
        }
    }
}
