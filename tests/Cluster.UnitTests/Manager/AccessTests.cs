using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Google.Protobuf.Reflection;
using Xunit;

namespace Cluster.UnitTests.Manager;

/// <summary>What stands with the methods in proto/, and that managers go by it.</summary>
public sealed class AccessTests
{
    [Fact]
    public void Says_with_every_method_of_the_protocol_who_may_call_it() =>
        Assert.Empty(ProtocolMethods.All.Where(method => AccessOf(method) == Access.Unspecified).Select(ProtocolMethods.NameOf));

    [Fact]
    public void Goes_by_what_stands_there_for_all_that_is_not_of_the_local_socket_only() => Assert.All(
        ProtocolMethods.All,
        method => Assert.Equal(AccessOf(method) == Access.Local ? Access.Unspecified : AccessOf(method), RuleOf(method).Access));

    [Fact]
    public void Takes_little_from_callers_that_it_lets_in_unknown() =>
        Assert.All(ProtocolMethods.All, method => Assert.Equal(AccessOf(method) == Access.Anyone ? 65536 : null, RuleOf(method).MaxBodyBytes));

    [Fact]
    public void Hands_every_change_on_to_the_leader() => Assert.Empty(ProtocolMethods.All
        .Where(method => method.InputType.FindFieldByName("request_id") is not null && !RuleOf(method).IsLeaderOnly).Select(ProtocolMethods.NameOf));

    [Fact]
    public void Opens_nothing_to_anyone_but_joining_and_logging_in() => Assert.Equal(
        ["BeginLogin", "GetLoginOptions", "GetRootCertificate", "IssueNodeCertificate", "LogIn"],
        ProtocolMethods.All.Where(method => AccessOf(method) == Access.Anyone).Select(method => method.Name).Order(StringComparer.Ordinal));

    private static Access AccessOf(MethodDescriptor method) => method.GetOptions()?.GetExtension(AccessExtensions.Access) ?? Access.Unspecified;

    private static MethodRule RuleOf(MethodDescriptor method) => MethodRule.Of(ProtocolMethods.NameOf(method));
}
