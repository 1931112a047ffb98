using System.Security.Cryptography;
using System.Text;
using Cluster.Age;
using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>Names, labels, history and errors keep a scoped identity inside its stacks, and let it work there.</summary>
public sealed class StackBoundaryTests : IAsyncLifetime
{
    private ScopedManager _cluster = null!;
    private ControlClient _ci = null!;

    private TwoStacks Stacks => _cluster.Stacks;

    public async Task InitializeAsync()
    {
        _cluster = await StartAsync();
        _ci = await _cluster.ControlAsync();
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Deploys_updates_rolls_back_and_removes_a_stack_of_its_own()
    {
        StackSpec spec = StackOf("staging-pr7");
        await _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec });
        spec.Files[0].Content = ByteString.CopyFromUtf8("rotated");
        spec.Services[0].Container.Image = "staging-pr7-web:2";
        Stack stack = (await _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec })).Stack;
        Assert.Equal(2, (await _ci.ListRevisionsAsync(new() { ObjectId = stack.Id })).Revisions.Count);

        await _ci.RollbackStackAsync(
            new()
            {
                RequestId = NextRequest,
                StackId = stack.Id,
                Revision = 1,
            }
        );
        Assert.Equal(
            "staging-pr7-web:1",
            (await _ci.GetServiceAsync(new() { Service = "staging-pr7_web" })).Service.Spec.Container.Image
        );
        await _ci.CreateOneOffTaskAsync(
            new()
            {
                RequestId = NextRequest,
                Service = "staging-pr7_web",
                Args = { "migrate" },
            }
        );

        await _ci.RemoveStackAsync(new() { RequestId = NextRequest, StackId = stack.Id });
        await NodeDaemon.UntilAsync(async () =>
            (await _ci.ListStacksAsync(new())).Stacks.All(static one => one.Stack.Name == Own || one.Stack.Removing)
        );
        await Stacks.AssertForeignIsUnchangedAsync();
    }

    [Fact]
    public async Task Lists_have_all_own_objects_and_no_others_on_pages_of_any_size()
    {
        foreach (string stack in new[] { "canary2", "staging2", "canary3", "staging3" })
        {
            await Stacks.Root.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(stack) });
        }

        List<string> names = [];
        ListServicesRequest request = new() { Limit = 1 };
        do
        {
            ListServicesResponse page = await _ci.ListServicesAsync(request);
            Stacks.AssertNoLeak("ListServices", $"{page}");
            names.AddRange(page.Services.Select(static service => service.Spec.Name));
            request.AfterServiceId = page.NextAfterServiceId;
        } while (request.AfterServiceId.Length > 0);

        Assert.Equal(["staging2_web", "staging3_web", "staging_web"], names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_stack_label_cannot_be_set_changed_or_dropped_to_leave_the_scope()
    {
        await AssertDeniedAsync(
            _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(Foreign) }),
            "--stack canary"
        );
        await AssertDeniedAsync(
            _ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = ServiceOf(Foreign, "new") }),
            "--stack canary"
        );
        await AssertDeniedAsync(UpdateAsync(_ci, static spec => spec.Labels[Label] = Foreign), "--stack canary");
        await AssertDeniedAsync(UpdateAsync(_ci, static spec => spec.Labels.Clear()), "it is in no stack");

        StoredFile key = (await _ci.GetSecretAsync(new() { Secret = "staging_key" })).Secret;
        UpdateSecretRequest move = new()
        {
            RequestId = NextRequest,
            SecretId = key.Id,
            Version = key.Meta.Version,
            Labels = { [Label] = Foreign },
        };
        await AssertDeniedAsync(_ci.UpdateSecretAsync(move), "--stack canary");
    }

    [Fact]
    public async Task An_object_without_a_label_joins_the_stack_that_its_name_begins_with()
    {
        FileSpec file = new() { Name = "staging_token", Content = ByteString.CopyFromUtf8("a") };
        StoredFile created = (await _ci.CreateSecretAsync(new() { RequestId = NextRequest, Spec = file })).Secret;
        Assert.Equal(Own, created.Labels[Label]);

        file.Name = "token";
        await AssertDeniedAsync(
            _ci.CreateSecretAsync(new() { RequestId = NextRequest, Spec = file }),
            "it is in no stack"
        );
    }

    [Theory]
    [InlineData("canary_key")]
    [InlineData("canary_future")]
    [InlineData("shared")]
    public async Task A_member_cannot_take_a_name_outside_its_stack(string name)
    {
        FileSpec file = new(FileOf(FileKind.Secret, Own, "x")) { Name = name };
        NetworkSpec network = new() { Name = name, Labels = { [Label] = Own } };
        ServiceSpec service = new(ServiceOf(Own, "x")) { Name = name };
        CsiVolumeSpec volume = new()
        {
            Name = name,
            Driver = "test.csi",
            Labels = { [Label] = Own },
        };
        StackSpec[] stacks =
        [
            new() { Files = { file } },
            new() { Networks = { network } },
            new() { Services = { service } },
            new() { CsiVolumes = { volume } },
        ];
        foreach (StackSpec stack in stacks)
        {
            stack.Name = Own;
            await AssertDeniedAsync(
                _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = stack }),
                "its name must begin with staging_"
            );
        }
    }

    [Fact]
    public async Task Stacks_whose_names_share_a_prefix_keep_their_volumes()
    {
        ServiceSpec shorter = WithVolume(ServiceOf("a", "web"), "a_b_old");
        await Stacks.Root.DeployStackAsync(
            new()
            {
                RequestId = NextRequest,
                Spec = new() { Name = "a", Services = { shorter } },
            }
        );
        await Stacks.Root.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf("a_b") });
        ControlClient a = new(await _cluster.ConnectAsync(UserRole.Operator, "a"));
        ControlClient ab = new(await _cluster.ConnectAsync(UserRole.Operator, "a_b"));

        await AssertDeniedAsync(Create(a, WithVolume(ServiceOf("a", "x"), "a_b_data")), "--grant volume:a_b_data");
        await AssertDeniedAsync(
            Create(a, WithVolume(ServiceOf("a", "x"), "a_{{.Node.Hostname}}")),
            "does not belong to these stacks"
        );
        await AssertDeniedAsync(Create(a, ServiceOf("a", "b_x")), "not with the name of another stack");
        await AssertDeniedAsync(Create(ab, WithVolume(ServiceOf("a_b", "x"), "a_b_old")), "--grant volume:a_b_old");
        await Create(ab, WithVolume(ServiceOf("a_b", "x"), "a_b_new"));
    }

    [Fact]
    public async Task A_granted_secret_can_be_used_but_not_changed()
    {
        ControlClient granted = await _cluster.ControlAsync("secret:canary_key");
        await UpdateAsync(granted, static spec => spec.Container.Files[0] = new()
            {
                Kind = FileKind.Secret,
                Name = "canary_key",
                Target = "key",
            });
        RemoveSecretRequest removal = new() { RequestId = NextRequest, SecretId = Stacks.ForeignIds["secret"] };
        await AssertDeniedAsync(granted.RemoveSecretAsync(removal), "it can be used, but not changed");
    }

    [Fact]
    public async Task Host_access_that_an_administrator_gave_is_no_free_pass()
    {
        ServiceSpec mighty = ServiceOf(Own, "agent");
        mighty.Container.Privileges = new() { All = true };
        await Create(Stacks.Root, mighty);
        const string Words = "privileges.all reaches the host";

        await AssertDeniedAsync(
            UpdateAsync(_ci, static spec => spec.Container.Image = "staging-mine:1", mighty.Name),
            Words
        );
        await AssertDeniedAsync(
            UpdateAsync(_ci, static spec => spec.Container.Env.Add("LD_PRELOAD=/x"), mighty.Name),
            Words
        );
        await AssertDeniedAsync(
            _ci.CreateOneOffTaskAsync(
                new()
                {
                    RequestId = NextRequest,
                    Service = mighty.Name,
                    Args = { "sh" },
                }
            ),
            Words
        );
        RpcChannel channel = await _cluster.ConnectAsync();
        Assert.Contains(
            Words,
            (await ExecAsync(channel, new() { TaskId = await Stacks.TaskOfAsync(mighty.Name) })).Detail,
            StringComparison.Ordinal
        );
        TagImageRequest overwrite = new() { Reference = "staging-mine:1", Name = mighty.Container.Image };
        await AssertDeniedAsync(
            new Images.ImagesClient(channel).TagImageAsync(overwrite),
            "with more rights than the user has"
        );

        await UpdateAsync(_ci, static spec => spec.Replicas = 2, mighty.Name);
        await UpdateAsync(_ci, static spec => spec.Container.Privileges = null, mighty.Name);
        await AssertDeniedAsync(WithNewestAsync(mighty.Name, service => _ci.RollbackServiceAsync(
                    new()
                    {
                        RequestId = NextRequest,
                        ServiceId = service.Id,
                        Version = service.Meta.Version,
                    }
                )), Words);
    }

    [Fact]
    public async Task A_stack_is_not_rolled_back_to_a_revision_with_host_access()
    {
        StackSpec spec = StackOf(Own);
        spec.Services[0]
            .Container.Mounts.Add(
                new Mount
                {
                    Type = MountType.Bind,
                    Source = "/",
                    Target = "/host",
                }
            );
        await Stacks.Root.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec });
        Stack stack = (await _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(Own) })).Stack;

        await AssertDeniedAsync(
            _ci.RollbackStackAsync(
                new()
                {
                    RequestId = NextRequest,
                    StackId = stack.Id,
                    Revision = 2,
                }
            ),
            "--grant bind:/"
        );

        Assert.Single((await Stacks.GetAsync("staging_web")).Spec.Container.Mounts);
    }

    [Fact]
    public async Task Snapshots_and_rollbacks_with_data_stay_inside_the_scope()
    {
        string node = (await Stacks.Root.ListNodesAsync(new())).Nodes[0].Spec.Name;
        SnapshotVolume volume = new()
        {
            Name = "canary_data",
            Node = node,
            DataId = NextRequest,
        };
        DeployStackRequest deploy = new() { RequestId = NextRequest, Spec = StackOf(Own) };
        deploy.Spec.Services[0].Container.Image = "staging-web:2";
        deploy.Snapshot = new()
        {
            Name = "saved",
            Revision = 1,
            Volumes = { volume },
        };
        await AssertDeniedAsync(_ci.DeployStackAsync(deploy), "volume canary_data");

        volume.Name = "staging_data";
        Stack stack = (await _ci.DeployStackAsync(deploy)).Stack;
        RollbackStackDataRequest begin = new()
        {
            RequestId = NextRequest,
            Owner = NextRequest,
            Step = DataRollbackStep.Begin,
            Revision = 1,
            CurrentRevision = 2,
            StackId = (await Stacks.Root.GetStackAsync(new() { Stack = Foreign })).Stack.Stack.Id,
        };
        await AssertDeniedAsync(_ci.RollbackStackDataAsync(begin), "no such stack", StatusCode.NotFound);

        begin.StackId = stack.Id;
        Assert.Equal("saved", (await _ci.RollbackStackDataAsync(begin)).Stack.DataRollback.Target.Name);
        await Stacks.AssertForeignIsUnchangedAsync();
    }

    [Fact]
    public async Task An_exec_reaches_neither_a_foreign_task_nor_a_node()
    {
        RpcChannel channel = await _cluster.ConnectAsync();
        string own = await Stacks.TaskOfAsync("staging_web");
        Assert.Equal(
            StatusCode.NotFound,
            (await ExecAsync(channel, new() { TaskId = Stacks.ForeignIds["task"] })).StatusCode
        );
        Assert.Equal(
            StatusCode.NotFound,
            (await ExecAsync(channel, new() { NodeId = _cluster.Manager.Node.Id.ToString() })).StatusCode
        );
        Status onHost = await ExecAsync(
            channel,
            new()
            {
                TaskId = own,
                ForwardPort = 22,
                ForwardOnHost = true,
            }
        );
        Assert.Contains(
            "forward_on_host is only for identities without a scope",
            onHost.Detail,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_files_and_snapshots_of_a_foreign_volume_are_denied()
    {
        VolumeData.VolumeDataClient volumes = new(await _cluster.ConnectAsync());
        VolumeRequest[] requests =
        [
            new()
            {
                Action = VolumeAction.Read,
                Volume = "canary_data",
                Path = "/",
            },
            new() { Action = VolumeAction.Take, Volume = "canary_data" },
            new() { Action = VolumeAction.Measure, Places = { "staging_data", "canary_data" } },
            new()
            {
                Action = VolumeAction.Restore,
                Volume = "staging_data",
                NewVolume = "canary_data",
            },
        ];
        foreach (VolumeRequest request in requests)
        {
            Status status = await RunAsync(volumes.RunOnVolume(), new() { VolumeRequest = request.ToByteString() });
            Assert.Contains("--grant volume:canary_data", status.Detail, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Only_a_file_that_was_encrypted_for_the_stack_becomes_its_secret()
    {
        async Task<AsyncUnaryCall<CreateSecretResponse>> CreateAsync(string encryptedFor)
        {
            string recipient = (await _ci.GetSecretRecipientsAsync(new() { Stack = encryptedFor })).Recipients[0];
            string file = AgeFile.Encrypt("password"u8, [X25519Recipient.Parse(recipient)!]);
            FileSpec spec = new()
            {
                Name = "staging_sealed",
                EncryptedContent = ByteString.CopyFrom(file, Encoding.ASCII),
            };
            return _ci.CreateSecretAsync(new() { RequestId = NextRequest, Spec = spec });
        }

        await AssertDeniedAsync(await CreateAsync(""), "cluster secret encrypt --stack staging");
        await AssertDeniedAsync(await CreateAsync(Foreign), "cluster secret encrypt --stack staging");
        Assert.Equal("staging_sealed", (await await CreateAsync(Own)).Secret.Name);
    }

    [Fact]
    public async Task An_error_does_not_name_the_foreign_service_that_causes_it()
    {
        ServiceSpec spec = ServiceOf(Own, "rival");
        spec.Ports.Add(new PortSpec { TargetPort = 80, PublishedPort = 8080 });
        ControlClient granted = await _cluster.ControlAsync("port:8080");

        RpcException error = await Assert.ThrowsAsync<RpcException>(() => Create(granted, spec).ResponseAsync);

        Assert.Contains("[hidden]", error.Status.Detail, StringComparison.Ordinal);
        Stacks.AssertNoLeak("CreateService", error.Status.Detail);
    }

    [Fact]
    public async Task A_watch_shows_only_the_events_of_the_scope()
    {
        WatchRequest request = new()
        {
            SinceTicks = 1,
            WithPrevious = true,
            WithVolumes = true,
        };
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(
            await _cluster.ConnectAsync(UserRole.Reader)
        ).Watch(request);
        await Stacks.Root.RemoveStackAsync(new() { RequestId = NextRequest, StackId = Stacks.ForeignIds["stack"] });
        await Create(Stacks.Root, ServiceOf(Own, "last"));

        StringBuilder seen = new();
        while (!seen.ToString().Contains("staging_last", StringComparison.Ordinal))
        {
            Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));
            seen.Append(watch.ResponseStream.Current);
        }

        Assert.Contains("staging_web", seen.ToString(), StringComparison.Ordinal);
        Stacks.AssertNoLeak("Watch", seen.ToString());
    }

    [Fact]
    public async Task A_call_that_a_follower_forwards_keeps_its_scope()
    {
        await using RunningManager follower = await _cluster.Manager.AddAsync();
        await using RpcChannel channel = follower.Connect(await Stacks.IssueAsync(UserRole.Operator));
        ControlClient ci = new(channel);

        await Create(ci, ServiceOf(Own, "far"));
        await AssertDeniedAsync(
            Create(ci, WithVolume(ServiceOf(Own, "x"), "canary_data")),
            "--grant volume:canary_data"
        );
        RemoveServiceRequest removal = new() { RequestId = NextRequest, ServiceId = Stacks.ForeignIds["service"] };
        await AssertDeniedAsync(ci.RemoveServiceAsync(removal), "no such service", StatusCode.NotFound);
        Stacks.AssertNoLeak("ListServices", $"{await ci.ListServicesAsync(new())}");
    }

    [Fact]
    public async Task Only_the_alerts_of_an_own_stack_can_be_silenced()
    {
        static AddSilenceRequest Silence(string stack) =>
            new()
            {
                RequestId = NextRequest,
                Spec = new() { Stack = stack },
                DurationTicks = TimeSpan.TicksPerHour,
            };
        string foreign = (await new Alerting.AlertingClient(_cluster.Root).AddSilenceAsync(Silence(Foreign)))
            .Silence
            .Id;
        Alerting.AlertingClient alerts = new(await _cluster.ConnectAsync());

        await AssertDeniedAsync(alerts.AddSilenceAsync(Silence("")), "would hold back the alerts of all stacks");
        await AssertDeniedAsync(alerts.AddSilenceAsync(Silence(Foreign)), "--stack canary");
        await AssertDeniedAsync(
            alerts.EndSilenceAsync(new() { RequestId = NextRequest, Silence = foreign }),
            "no such",
            StatusCode.NotFound
        );
        string own = (await alerts.AddSilenceAsync(Silence(Own))).Silence.Id;
        Assert.Equal(own, Assert.Single((await alerts.ListAlertsAsync(new())).Silences).Id);
        await alerts.EndSilenceAsync(new() { RequestId = NextRequest, Silence = own });
    }

    [Fact]
    public async Task A_login_has_the_scope_of_its_link_and_can_log_out()
    {
        Logins.LoginsClient logins = new(_cluster.Root);
        CreateLoginLinkRequest link = new()
        {
            Name = "ada",
            Rights = new() { Role = UserRole.Reader, Stacks = { Own } },
        };
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        LogInRequest login = new()
        {
            CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)),
            LinkSecret = (await logins.CreateLoginLinkAsync(link)).Secret,
        };
        ByteString certificate = (await logins.LogInAsync(login)).Identity.CertificateDer;
        await using RpcChannel channel = _cluster.Manager.Connect(RunningManager.CertificateOf(certificate.Span, key));

        Assert.Equal(
            "staging_web",
            Assert.Single((await new ControlClient(channel).ListServicesAsync(new())).Services).Spec.Name
        );
        await new Logins.LoginsClient(channel).LogOutAsync(new());
        await AssertDeniedAsync(
            new ControlClient(channel).ListServicesAsync(new()),
            "was revoked",
            StatusCode.Unauthenticated
        );
    }

    [Fact]
    public async Task Denials_are_in_the_audit_trail()
    {
        await AssertDeniedAsync(
            Create(_ci, WithVolume(ServiceOf(Own, "x"), "canary_data")),
            "user ci is limited to the stacks staging*"
        );
        await AssertDeniedAsync(Create(_ci, WithVolume(ServiceOf(Own, "x"), "canary_logs")), "canary_logs");
        await AssertDeniedAsync(
            _ci.GetSecretAsync(new() { Secret = "canary_key" }),
            "no such secret",
            StatusCode.NotFound
        );

        Cluster.Api.V1.Audit.AuditClient audit = new(_cluster.Root);
        ListAuditEventsRequest request = new() { Kinds = { AuditEventKind.Denied } };
        await NodeDaemon.UntilAsync(async () => (await audit.ListAuditEventsAsync(request)).Events.Count == 3);
        Assert.Equal(
            [
                "user:ci CreateService service staging_x",
                "user:ci CreateService service staging_x",
                "user:ci GetSecret secret canary_key",
            ],
            (await audit.ListAuditEventsAsync(request))
                .Events.Select(static one => $"{one.Actor} {one.Action} {one.Target}")
                .Order(StringComparer.Ordinal)
        );
    }

    private static ServiceSpec WithVolume(ServiceSpec spec, string volume)
    {
        spec.Container.Mounts.Add(
            new Mount
            {
                Type = MountType.Volume,
                Source = volume,
                Target = "/data",
            }
        );
        return spec;
    }

    private static AsyncUnaryCall<CreateServiceResponse> Create(ControlClient control, ServiceSpec spec) =>
        control.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec });

    private static Task<Status> ExecAsync(RpcChannel channel, ExecStart start) =>
        RunAsync(new Exec.ExecClient(channel).Run(), new(start) { Command = { "true" } });

    private static async Task<Status> RunAsync(AsyncDuplexStreamingCall<ExecInput, ExecOutput> call, ExecStart start)
    {
        using (call)
        {
            await call.RequestStream.WriteAsync(new() { Start = start });
            return (
                await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None))
            ).Status;
        }
    }

    [Fact]
    public async Task Hears_what_its_rollbacks_reopen()
    {
        const string Opens = "service staging-pr7_web: port 80/tcp becomes public (it was on 127.0.0.1)";
        StackSpec spec = StackOf("staging-pr7");
        PortSpec port = new()
        {
            Protocol = PortProtocol.Tcp,
            Mode = PublishMode.Ingress,
            TargetPort = 80,
        };
        spec.Services[0].Ports.Add(port);
        await _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec });
        port.LoopbackOnly = true;
        Stack stack = (await _ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec })).Stack;

        RollbackStackRequest ofStack = new()
        {
            RequestId = NextRequest,
            StackId = stack.Id,
            Revision = 1,
        };
        Assert.Equal([Opens], (await _ci.RollbackStackAsync(ofStack)).Warnings);

        await UpdateAsync(_ci, static one => one.Ports[0].LoopbackOnly = true, "staging-pr7_web");
        RollbackServiceResponse ofService = await WithNewestAsync("staging-pr7_web", service =>
            _ci.RollbackServiceAsync(
                new()
                {
                    RequestId = NextRequest,
                    ServiceId = service.Id,
                    Version = service.Meta.Version,
                }
            )
        );
        Assert.Equal([Opens], ofService.Warnings);
    }

    private Task<UpdateServiceResponse> UpdateAsync(
        ControlClient control,
        Action<ServiceSpec> change,
        string name = "staging_web"
    ) => WithNewestAsync(name, service =>
        {
            change(service.Spec);
            return control.UpdateServiceAsync(
                new()
                {
                    RequestId = NextRequest,
                    ServiceId = service.Id,
                    Version = service.Meta.Version,
                    Spec = service.Spec,
                }
            );
        });

    /// <summary>Reads the service again if a control loop has written it meanwhile.</summary>
    private async Task<T> WithNewestAsync<T>(string name, Func<Service, AsyncUnaryCall<T>> call)
    {
        while (true)
        {
            try
            {
                return await call(await Stacks.GetAsync(name));
            }
            catch (RpcException e) when (e.Status.Detail.Contains("out of sequence", StringComparison.Ordinal))
            {
                // The version was out of date.
            }
        }
    }
}
