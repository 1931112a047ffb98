using System.Net;
using Cluster.Manager.Login;
using Cluster.Model.Login;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Login;

/// <summary>The work that anonymous callers can cause.</summary>
public sealed class LoginLimitTests
{
    private readonly StoppedClock _clock = new();

    [Fact]
    public async Task Follows_a_key_rotation_without_fetching_for_every_unknown_key()
    {
        await using FakeProvider issuer = new();
        await issuer.StartAsync();
        LoginProvider provider = new()
        {
            Name = "ci",
            Issuer = issuer.Issuer,
            Audience = FakeProvider.JobAudience,
        };
        TokenVerifier verifier = new(new ProviderDirectory(_clock), _clock);
        string old = issuer.Sign(issuer.Job());
        await VerifyAsync(old);
        issuer.RotateKey();
        string rotated = issuer.Sign(issuer.Job());

        await Assert.ThrowsAsync<LoginRefusedException>(() => VerifyAsync(rotated));
        Assert.Equal(1, issuer.KeyRequests);
        _clock.Elapsed = 2 * ProviderDirectory.MinAge;
        Assert.Equal("acme/shop", (await VerifyAsync(rotated)).Claims.Find("repository"));
        await Assert.ThrowsAsync<LoginRefusedException>(() => VerifyAsync(old));
        Assert.Equal(2, issuer.KeyRequests);

        Task<VerifiedToken> VerifyAsync(string token) =>
            verifier.VerifyAsync(provider, TokenVerifier.Parse(token), CancellationToken.None);
    }

    [Fact]
    public async Task One_network_is_throttled_and_others_are_not()
    {
        LoginThrottle throttle = new(_clock);
        for (int attempt = 0; attempt < LoginThrottle.Burst; attempt++)
        {
            await AttemptAsync("2001:db8::1");
        }

        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => AttemptAsync("2001:db8::2"));
        Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
        Assert.True(await AttemptAsync("192.0.2.1"));
        _clock.Elapsed = TimeSpan.FromSeconds(1);
        Assert.True(await AttemptAsync("2001:db8::2"));

        Task<bool> AttemptAsync(string address) =>
            throttle.RunAsync(IPAddress.Parse(address), static () => Task.FromResult(true));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
