using System.Security.Cryptography.X509Certificates;
using Cluster.DockerApi.Tls;
using Cluster.Rpc.Server.Listening;
using Xunit;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.DockerApi.Attacks;

/// <summary>Who keeps connections over TLS leaves some for others.</summary>
public sealed class GuestTests
{
    [Fact]
    public async Task One_certificate_has_so_many_connections_and_no_more()
    {
        await using DockerPort docker = await DockerPort.OpenAsync();
        using X509Certificate2 certificate = docker.Person(UserRole.Reader);
        using HttpClient greedy = docker.Connect(certificate), other = docker.Connect(docker.Person(UserRole.Reader));
        List<HttpResponseMessage> followed = [];
        while (followed.Count < ClientConnectionLimit.MaxEach)
            followed.Add(await greedy.GetAsync("/events", HttpCompletionOption.ResponseHeadersRead));
        Assert.All(followed, static response => Assert.True(response.IsSuccessStatusCode));
        (int status, string text) = await DockerPort.AskAsync(greedy, "GET", "/version");
        Assert.Equal(429, status);
        Assert.Contains("connections are open with this certificate", text, StringComparison.Ordinal);
        Assert.Equal(200, (await DockerPort.AskAsync(other, "GET", "/version")).Status);
        foreach (HttpResponseMessage response in followed) response.Dispose();
    }

    /// <summary>Also when a handshake was made, which everybody can make.</summary>
    [Fact]
    public async Task Who_does_not_say_who_it_is_is_sent_away()
    {
        await using DockerPort docker = await DockerPort.OpenAsync(TimeSpan.FromSeconds(2));
        try
        {
            await using Stream stranger = await docker.ShakeHandsAsync();
            Assert.Equal(0, await stranger.ReadAsync(new byte[1]).AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        }
        catch (IOException)
        {
            // It was cut without the farewell that TLS has.
        }
    }
}
