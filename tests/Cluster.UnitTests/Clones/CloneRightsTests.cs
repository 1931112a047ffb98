using Cluster.Api.V1;
using Cluster.UnitTests.Scopes;
using Grpc.Core;
using Xunit;
using static Cluster.Api.V1.Clones;
using static Cluster.Api.V1.Control;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Clones;

/// <summary>A clone gives an identity of the stacks <c>staging*</c> nothing that it could not read before.</summary>
public sealed class CloneRightsTests(ScopedManager cluster) : IClassFixture<ScopedManager>
{
    [Fact]
    public async Task Clones_and_removes_within_the_scope()
    {
        ClonesClient clones = new(await cluster.ConnectAsync());
        ControlClient control = await cluster.ControlAsync();

        Stack clone = await CloneAsync(clones, Own, "staging-own");

        Assert.Equal(
            "staging-own_key",
            (await control.GetSecretAsync(new() { Secret = "staging-own_key" })).Secret.Name
        );
        await control.RemoveStackAsync(new() { RequestId = NextRequest, StackId = clone.Id });
    }

    [Fact]
    public async Task Needs_the_source_the_name_and_the_host_name()
    {
        ClonesClient clones = new(await cluster.ConnectAsync());

        await AssertDeniedAsync(CloneAsync(clones, Foreign, "staging-a"), "stack canary is not one of them");
        await AssertDeniedAsync(CloneAsync(clones, Own, "other"), "stack other is not one of them");
        await AssertDeniedAsync(CloneAsync(clones, Own, "staging-b", "web=try.test"), "--grant hostname:try.test");
        await AssertDeniedAsync(
            clones.CreateCloneAsync(
                new()
                {
                    Source = Own,
                    Name = "staging-c",
                    Saved = StackOf(Own),
                }
            ),
            "saved"
        );
    }

    [Fact]
    public async Task Needs_a_grant_for_an_external_secret()
    {
        StackSpec stack = StackOf("staging-mail");
        stack.Services[0].Container.Files[0].Name = "canary_key";
        await cluster.Stacks.Root.DeployStackAsync(new() { RequestId = NextRequest, Spec = stack });
        ClonesClient granted = new(await cluster.ConnectAsync(UserRole.Operator, "staging*", "secret:canary_key"));

        await AssertDeniedAsync(
            CloneAsync(new(await cluster.ConnectAsync()), stack.Name, "staging-d"),
            "--grant secret:canary_key"
        );
        await AssertHiddenAsync(await CloneAsync(granted, stack.Name, "staging-d"));
    }

    [Fact]
    public async Task Does_not_see_what_an_administrator_has_cloned_from_another_stack() =>
        await AssertHiddenAsync(await CloneAsync(new(cluster.Root), Foreign, "staging-e"));

    private static async Task<Stack> CloneAsync(ClonesClient clones, string source, string name, params string[] routes)
    {
        CreateCloneResponse created = await clones.CreateCloneAsync(
            new()
            {
                RequestId = NextRequest,
                Source = source,
                Name = name,
                Routes = { routes },
            }
        );
        return await clones.StartCloneAsync(new() { RequestId = NextRequest, StackId = created.Stack.Id });
    }

    private async Task AssertHiddenAsync(Stack clone)
    {
        ControlClient control = await cluster.ControlAsync();
        ServiceSpec reader = ServiceOf(Own, "reader");
        reader.Container.Mounts.Add(
            new Mount
            {
                Type = MountType.Volume,
                Source = $"{clone.Name}_data",
                Target = "/data",
            }
        );

        await AssertDeniedAsync(
            control.GetServiceAsync(new() { Service = $"{clone.Name}_web" }),
            clone.Name,
            StatusCode.NotFound
        );
        await AssertDeniedAsync(
            control.CreateServiceAsync(new() { RequestId = NextRequest, Spec = reader }),
            "--grant volume:"
        );
    }
}
