using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Systems;
using Xunit;

namespace Cluster.LabTests.Recovery;

/// <summary>The restic of Debian testing, with a server on loopback that refuses every request. It needs no cluster.</summary>
[Trait("Suite", "data")]
public sealed class S3ErrorTests
{
    private const string Script = """
        export PATH=${1%/*}:$PATH
        [[ ! -e $CLUSTER_PROGRAMS/dotnet-root ]] || export DOTNET_ROOT=$(<"$CLUSTER_PROGRAMS/dotnet-root")
        cd "$(mktemp -d)" && trap 'rm -r "$PWD"' EXIT
        echo password >password
        echo id:key >key
        printf 'AWS_SESSION_TOKEN=today\ns3.bucket-lookup=path\n' >settings
        "$CLUSTER_PROGRAMS/cluster" backup ls --from "s3:$2/backups" \
            --password-file password --s3-key-file key --restic-env-file settings
        """;

    [Fact]
    public async Task A_wrong_key_is_named_and_the_settings_reach_restic()
    {
        using CancellationTokenSource limit = new(Eventually.Patience, TimeProvider.System);
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        string restic = await HostPrograms.RunAsync(["path", "restic", "restic"], limit.Token);
        Task<List<string>> request = RefuseAsync(server, limit.Token);

        string[] arguments = ["-c", Script, "-", restic, $"http://{server.LocalEndpoint}"];
        CommandResult result = await Command.RunAsync("bash", arguments, limit.Token);

        Assert.Contains(
            "unable to open config file: Stat: The signature does not match",
            result.Errors,
            StringComparison.Ordinal
        );
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("X-Amz-Security-Token: today", await request);
    }

    /// <summary>Returns the head of the request.</summary>
    private static async Task<List<string>> RefuseAsync(TcpListener server, CancellationToken ct)
    {
        const string Body =
            "<Error><Code>SignatureDoesNotMatch</Code><Message>The signature does not match</Message></Error>";
        using TcpClient client = await server.AcceptTcpClientAsync(ct);
        using StreamReader reader = new(client.GetStream());
        List<string> head = [];
        while (await reader.ReadLineAsync(ct) is { Length: > 0 } line)
        {
            head.Add(line);
        }

        string response = $"HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n{Body}";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(response), ct);
        return head;
    }
}
