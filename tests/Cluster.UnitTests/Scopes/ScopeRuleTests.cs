using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Cluster.Manager.Scopes;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>Fails for a method, or a field of a request, about which nobody has decided what a scoped identity may do.</summary>
public sealed class ScopeRuleTests
{
    private static IEnumerable<MethodDescriptor> ForUsers =>
        ProtocolMethods.All.Where(static method => AccessOf(method) is Access.Reader or Access.Operator);

    private static IEnumerable<MethodDescriptor> Permitted =>
        ForUsers.Where(static method => RuleOf(method).DeniedBecause is null);

    [Fact]
    public void Every_method_for_readers_or_operators_has_a_rule()
    {
        string[] methods = [.. ForUsers.Select(ProtocolMethods.NameOf), "/grpc.health.v1.Health/Watch"];
        string[] missing = [.. methods.Except(ScopeRules.All.Keys, StringComparer.Ordinal)];
        Assert.True(
            missing.Length == 0,
            $"Add a rule for {string.Join(", ", missing)} in src/Cluster.Manager/Scopes/Rules: ScopeRule.Denied, ScopeRule.Harmless, "
                + "or a ScopeRule<TRequest, TResponse> that checks the request or reduces the response."
        );
        Assert.Empty(ScopeRules.All.Keys.Except(methods, StringComparer.Ordinal));
    }

    [Fact]
    public void Every_rule_has_the_message_types_of_its_method()
    {
        foreach (MethodDescriptor method in Permitted)
        {
            if (RuleOf(method).GetType().GenericTypeArguments is [var request, var response])
            {
                Assert.Equal(
                    (method.Name, method.InputType.ClrType, method.OutputType.ClrType),
                    (method.Name, request, response)
                );
            }
        }
    }

    [Fact]
    public void Every_field_that_a_scoped_identity_could_send_is_allowed_or_listed_as_denied()
    {
        // A volume request travels as bytes, and a template is checked for an exec.
        Queue<MessageDescriptor> pending = new([
            .. Permitted.Select(static method => method.InputType),
            VolumeRequest.Descriptor,
            TaskTemplate.Descriptor,
        ]);
        HashSet<string> seen = new(StringComparer.Ordinal) { "HealthCheckRequest" };
        List<string> undecided = [];
        List<string> stale = [];
        while (pending.TryDequeue(out MessageDescriptor? message))
        {
            if (!seen.Add(message.Name))
            {
                continue;
            }

            MessageFields listed = FieldTable.Messages.GetValueOrDefault(message.Name) ?? new("");
            string[] decided = [.. listed.Allowed, .. listed.OfHost, .. listed.Denied];
            IList<FieldDescriptor> fields = message.Fields.InDeclarationOrder();
            undecided.AddRange(
                fields.Where(field => !decided.Contains(field.Name)).Select(field => $"{message.Name}.{field.Name}")
            );
            stale.AddRange(
                decided.Where(name => message.FindFieldByName(name) is null).Select(name => $"{message.Name}.{name}")
            );
            foreach (
                FieldDescriptor field in fields.Where(field => field is { FieldType: FieldType.Message, IsMap: false })
            )
            {
                if (!listed.Denied.Contains(field.Name))
                {
                    pending.Enqueue(field.MessageType);
                }
            }
        }

        Assert.True(
            undecided.Count == 0,
            $"Decide on {string.Join(", ", undecided)} in src/Cluster.Manager/Scopes/FieldTable.cs."
        );
        Assert.Empty(stale.Concat(FieldTable.Messages.Keys.Except(seen, StringComparer.Ordinal)));
    }

    [Fact]
    public void A_field_that_the_manager_does_not_know_is_denied_at_any_depth()
    {
        byte[] field999 = [0xB8, 0x3E, 0x01];
        ServiceSpec spec = TwoStacks.ServiceOf(TwoStacks.Own, "web");
        Assert.Null(FieldAllowlist.Check(new CreateServiceRequest { Spec = spec }, allowsHost: false));

        spec.Container.Mounts.Add(Mount.Parser.ParseFrom(field999));
        Assert.Equal(
            "field 999 of Mount is unknown to this manager, and cannot be checked",
            FieldAllowlist.Check(new CreateServiceRequest { Spec = spec }, allowsHost: true)?.Message
        );
    }

    /// <summary>A scope adds nothing to a role, and a grant lifts no denial of a method.</summary>
    [Theory]
    [InlineData(UserRole.Reader, "staging*", "secret:other")]
    [InlineData(UserRole.Operator, "staging*", "secret:other")]
    [InlineData(UserRole.Operator, "*", "host")]
    public async Task Each_method_is_denied_unless_both_the_role_and_its_rule_allow_it(
        UserRole role,
        string stack,
        string grant
    )
    {
        await using ScopedManager cluster = await ScopedManager.StartAsync();
        RpcChannel channel = await cluster.ConnectAsync(role, stack, grant);

        // The last one ends the identity.
        foreach (MethodDescriptor method in ProtocolMethods.All.OrderBy(static method => method.Name == "LogOut"))
        {
            Access access = AccessOf(method);
            bool hasRole =
                access is Access.Anyone or Access.Reader || (access, role) is (Access.Operator, UserRole.Operator);
            Status status = await ProtocolMethods.CallAsync(channel, method);
            bool isDeniedByRule = status.Detail.Contains($"{method.Name} is denied, because", StringComparison.Ordinal);
            string outcome = $"{ProtocolMethods.NameOf(method)}: {status}";
            Assert.True(status.StatusCode != StatusCode.Unknown, outcome);
            Assert.True(
                hasRole || status.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented,
                outcome
            );
            Assert.True(
                isDeniedByRule == (hasRole && access != Access.Anyone && RuleOf(method).DeniedBecause is not null),
                outcome
            );
        }
    }

    /// <summary>Puts each name and id of the other stack into each text field of each request.</summary>
    [Fact]
    public async Task No_method_shows_or_changes_anything_of_another_stack()
    {
        await using ScopedManager cluster = await ScopedManager.StartAsync();
        CallInvoker invoker = (await cluster.ConnectAsync()).CreateCallInvoker();
        string[] ids = [.. cluster.Stacks.ForeignIds.Values];
        string[] texts =
        [
            "",
            .. ids,
            .. ids.Select(static id => id[..12]),
            "canary",
            "canary_web",
            "canary_key",
            "canary_data",
        ];
        foreach (
            MethodDescriptor method in Permitted.Where(static method =>
                !method.IsClientStreaming && method.Name != "LogOut"
            )
        )
        {
            foreach (IMessage request in RequestsOf(method.InputType, texts))
            {
                string question = $"{method.Name} {request}";
                cluster.Stacks.AssertNoLeak(question, await AskAsync(invoker, method, request));
            }
        }

        await cluster.Stacks.AssertForeignIsUnchangedAsync();
    }

    private static Access AccessOf(MethodDescriptor method) => MethodRule.Of(ProtocolMethods.NameOf(method)).Access;

    private static ScopeRule RuleOf(MethodDescriptor method) => ScopeRules.Of(ProtocolMethods.NameOf(method));

    private static IEnumerable<IMessage> RequestsOf(MessageDescriptor type, string[] texts)
    {
        IMessage Empty()
        {
            IMessage message = type.Parser.ParseFrom(ByteString.Empty);
            type.FindFieldByName("request_id")?.Accessor.SetValue(message, TwoStacks.NextRequest);
            if (type.FindFieldByName("kind") is { FieldType: FieldType.Enum } kind)
            {
                kind.Accessor.SetValue(message, Enum.ToObject(kind.EnumType.ClrType, 1));
            }

            return message;
        }

        yield return Empty();
        IEnumerable<FieldDescriptor> fields = type
            .Fields.InDeclarationOrder()
            .Where(static field => field is { FieldType: FieldType.String, Name: not "request_id" });
        foreach (
            (FieldDescriptor field, string text) in fields.SelectMany(_ => texts, static (field, text) => (field, text))
        )
        {
            IMessage request = Empty();
            if (field.IsRepeated)
            {
                ((System.Collections.IList)field.Accessor.GetValue(request)).Add(text);
            }
            else
            {
                field.Accessor.SetValue(request, text);
            }

            yield return request;
        }
    }

    /// <summary>Returns the first response, or the error.</summary>
    private static async Task<string> AskAsync(CallInvoker invoker, MethodDescriptor descriptor, IMessage request)
    {
        Marshaller<IMessage> messages = Marshallers.Create(
            static message => message.ToByteArray(),
            bytes => descriptor.OutputType.Parser.ParseFrom(bytes)
        );
        Method<IMessage, IMessage> method = new(
            MethodType.ServerStreaming,
            descriptor.Service.FullName,
            descriptor.Name,
            messages,
            messages
        );
        try
        {
            using AsyncServerStreamingCall<IMessage> call = invoker.AsyncServerStreamingCall(
                method,
                null,
                default,
                request
            );
            return await call.ResponseStream.MoveNext(CancellationToken.None) ? $"{call.ResponseStream.Current}" : "";
        }
        catch (RpcException e)
        {
            Assert.True(e.StatusCode != StatusCode.Unknown, $"{descriptor.Name} {request}: {e.Status}");
            return e.Status.Detail;
        }
    }
}
