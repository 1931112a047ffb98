using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.Cli.Certificates;
using Google.Protobuf;

namespace Cluster.Cli.Nodes;

/// <summary><c>node ca</c>: shows or rotates the cluster's root certificate.</summary>
internal sealed class NodeCaCommand : CliCommand
{
    public const string IdentityNote =
        "note: the rotation revokes all existing user certificates, including those of CI: afterwards, issue new ones and take a new backup";

    private readonly Option<bool> _rotate;
    private readonly Option<string> _certificate;
    private readonly Option<string> _key;
    private readonly Option<string> _crossSigned;
    private readonly Option<string> _expiry;
    private readonly Option<string[]> _external;
    private readonly Option<bool> _detach;
    private readonly Option<bool> _quiet;

    public NodeCaCommand(CliContext context)
        : base(
            context,
            "ca",
            "Show the root certificate, or rotate it (--rotate). Nodes switch without downtime; "
            + "a node that is down switches when it returns. Rotation also replaces "
            + "the join tokens, and revokes all user certificates that 'cert issue' created under the old root")
    {
        _rotate = Switch("--rotate", "Rotate the root CA: the cluster generates a new one, or uses --ca-cert");
        _certificate = Text("--ca-cert", "Path of the new root certificate (PEM)");
        _key = Text("--ca-key", "Path of the new root key (PEM); not needed with --external-ca");
        _crossSigned = Text(
            "--ca-cross-cert",
            "Path of the new root certificate cross-signed by the current root (PEM); needed only if the managers do not have the "
                + "current root's key");
        _expiry = Text("--cert-expiry", "Validity period of new node certificates, such as 2160h");
        _external = Texts("--external-ca", ExternalCaSyntax.Help + "; without it, the managers sign certificates");
        _detach = Switch("--detach", "Do not wait until all nodes use the new root", "-d");
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        FormatsReport("{{json .Certificate}}");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (!flags.GetValue(_rotate))
        {
            RefuseWithoutRotate(flags);
            GetClusterResponse present = await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct)));
            await WriteAsync(present.Cluster.RootCertificateDer);
            return;
        }

        RotateRootRequest request = Read(flags);
        RotateRootResponse begun = await daemon.ChangeAsync(
            id =>
            {
                request.RequestId = id;
                return daemon.Control.RotateRootAsync(request, daemon.Soon(ct));
            },
            ct);
        if (!flags.GetValue(_quiet)) await Context.Error.WriteLineAsync(IdentityNote);
        if (!flags.GetValue(_detach))
        {
            RotationWaiter waiter = new(daemon, Context, flags.GetValue(_quiet));
            const string GoesOn = "the rotation; 'cluster node ca' shows the new root when it is done";
            await WaitTimeout.WaitAsync(Context, timeout: null, GoesOn, ending => waiter.WaitAsync(begun.CertificateDer, ending), ct);
        }

        await WriteAsync(begun.CertificateDer);
    }

    private RotateRootRequest Read(ParseResult flags)
    {
        RotateRootRequest request = new();
        if (flags.GetValue(_certificate) is { } certificate) request.CertificateDer = PemFile.ReadCertificate(certificate);
        else if (flags.GetValue(_key) is not null || flags.GetValue(_crossSigned) is not null)
            throw new CliException("--ca-key and --ca-cross-cert require --ca-cert");
        if (flags.GetValue(_key) is { } key) request.KeyPkcs8 = PemFile.ReadKey(key);
        if (flags.GetValue(_crossSigned) is { } cross) request.CrossSignedDer = PemFile.ReadCertificate(cross);
        if (flags.GetValue(_expiry) is { } expiry) request.CertificateExpiryTicks = GoDuration.Parse(expiry).OrFail().Ticks;
        request.ExternalCas.Add(ExternalCaSyntax.Parse(flags.GetValue(_external) ?? []));
        return request;
    }

    private void RefuseWithoutRotate(ParseResult flags)
    {
        foreach (Option option in new Option[] { _certificate, _key, _crossSigned, _expiry, _external })
        {
            if (flags.GetResult(option) is not null) throw new CliException($"{option.Name} requires --rotate");
        }
    }

    private Task WriteAsync(ByteString certificateDer)
    {
        string pem = PemEncoding.WriteString("CERTIFICATE", certificateDer.Span);
        return Report.WriteAsync(new() { ["Certificate"] = pem }, pem);
    }
}
