using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Cluster.Containers.Archives;
using Cluster.Containers.Registries;

namespace Cluster.Build.Files;

/// <summary>Fetches the file of an ADD with an address.</summary>
internal static class Download
{
    private const int BufferBytes = 128 << 10;

    /// <summary>The longest wait for the answer, and for each piece of it.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(5);

    public static bool IsAddress(string source) =>
        source.Contains("://", StringComparison.Ordinal) || source.StartsWith("git@", StringComparison.Ordinal);

    /// <summary>Returns a tree with the one file, named after the last part of the address.</summary>
    /// <param name="checksum">The expected digest, such as <c>sha256:…</c>; empty: any.</param>
    public static async Task<ArchiveTree> GetAsync(
        Uri address, string checksum, bool deniesLoopback, string directory, TimeProvider timeProvider, CancellationToken ct)
    {
        string shown = address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
        FileStream file = TemporaryFile.Open(directory);
        ArchiveTree? tree = null;
        using CancellationTokenSource silent = new(Silence, timeProvider);
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(ct, silent.Token);
        try
        {
            using SocketsHttpHandler handler = new() { Proxy = new AsciiHostProxy(HttpClient.DefaultProxy) };
            if (deniesLoopback || RequestScope.DeniesHost)
                handler.ConnectCallback = new LoopbackGuard(handler.Proxy.GetProxy(address), RequestScope.DeniesHost).ConnectAsync;
            using HttpClient client = new(handler) { Timeout = Timeout.InfiniteTimeSpan };
            client.DefaultRequestHeaders.UserAgent.ParseAdd("cluster");
            if (address.UserInfo.Length > 0)
            {
                byte[] login = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(address.UserInfo));
                client.DefaultRequestHeaders.Authorization =
                    new AuthenticationHeaderValue("Basic", Convert.ToBase64String(login));
            }

            using HttpResponseMessage answer =
                await client.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, ended.Token);
            if (!answer.IsSuccessStatusCode) throw Failed($"the server responded with status {(int)answer.StatusCode}");
            await using Stream content = await answer.Content.ReadAsStreamAsync(ended.Token);
            using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            byte[] buffer = new byte[BufferBytes];
            long room = DiskBudget.Of(directory);
            while (await content.ReadAsync(buffer, ended.Token) is > 0 and var count)
            {
                if ((room -= count) < 0) throw Failed("there is not enough disk space for the file on this node");
                silent.CancelAfter(Silence);
                hash.AppendData(buffer, 0, count);
                await file.WriteAsync(buffer.AsMemory(0, count), ct);
            }

            string digest = "sha256:" + Convert.ToHexStringLower(hash.GetCurrentHash());
            if (checksum.Length > 0 && digest != checksum) throw Failed($"digest mismatch: {digest}, not {checksum}");
            string name = Path.GetFileName(Uri.UnescapeDataString(address.AbsolutePath));
            return tree = ArchiveTree.OfFile(
                name is "" or "." or ".." ? "download" : name, file, UnixFileMode.UserRead | UnixFileMode.UserWrite,
                answer.Content.Headers.LastModified ?? DateTimeOffset.UnixEpoch);
        }
        catch (Exception e) when (e is HttpRequestException or HttpIOException)
        {
            throw Failed(e.GetBaseException().Message);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            throw Failed("the server does not respond");
        }
        finally
        {
            if (tree is null) await file.DisposeAsync();
        }

        RuntimeException Failed(string reason) => new($"ADD cannot download {shown}: {reason}", IsTemporary: false);
    }
}
