using System.Collections;
using Cluster.Api.V1;
using Cluster.Manager.Scopes;
using Cluster.Testing.Control;
using Cluster.UnitTests.Manager;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Xunit;
using AccessScope = Cluster.Model.Identities.AccessScope;

namespace Cluster.UnitTests.Scopes;

/// <summary>The verdict of a release quotes the errors of tasks, and those can name the services of other teams.</summary>
public sealed class ScopedVerdictTests
{
    private const string Error = "port 80 is used by canary_web";

    [Fact]
    public void No_response_with_a_release_names_a_foreign_service()
    {
        ControlScene scene = new();
        scene.AddService("canary_web", 0);
        ScopedView view = new(scene.State, AccessScope.Parse([TwoStacks.Own], []).Value);
        List<string> methods = [];

        foreach (MethodDescriptor method in ProtocolMethods.All.Where(static method => !method.IsServerStreaming))
        {
            ScopeRule rule = ScopeRules.Of(ProtocolMethods.NameOf(method));
            if (rule.DeniedBecause is null && WithReleases(method.OutputType, depth: 4) is { } response)
            {
                (rule.GetType().GetProperty("Reduce")?.GetValue(rule) as Delegate)?.DynamicInvoke(view, response);
                string shown = $"{method.Name}: {response}";
                Assert.True(shown.Contains("used by [hidden]", StringComparison.Ordinal), shown);
                Assert.False(shown.Contains("canary", StringComparison.Ordinal), shown);
                methods.Add(method.Name);
            }
        }

        Assert.Contains("ListRevisions", methods);
    }

    /// <summary>Returns a message with a failed release wherever one fits, or null if none does.</summary>
    private static IMessage? WithReleases(MessageDescriptor type, int depth)
    {
        StackRelease release = new() { Reason = Error, Warnings = { Error } };
        if (type == StackRelease.Descriptor)
        {
            return release;
        }

        if (type == Cluster.Api.V1.Stack.Descriptor)
        {
            return new Cluster.Api.V1.Stack
            {
                Name = TwoStacks.Own,
                Release = release,
                OperationFailure = Error,
            };
        }

        IMessage? message = null;
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder())
        {
            if (
                depth == 0
                || field.FieldType != FieldType.Message
                || WithReleases(field.MessageType, depth - 1) is not { } part
            )
            {
                continue;
            }

            message ??= type.Parser.ParseFrom(ByteString.Empty);
            if (field.IsRepeated)
            {
                ((IList)field.Accessor.GetValue(message)).Add(part);
            }
            else
            {
                field.Accessor.SetValue(message, part);
            }
        }

        return message;
    }
}
