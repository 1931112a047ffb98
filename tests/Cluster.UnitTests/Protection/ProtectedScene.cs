using System.CommandLine;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Control.Protection;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Alerts;
using Cluster.Model.Backups;
using Cluster.Model.Encryption;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Protection;

/// <summary>Three managers with the production defaults, a receiver, a backup and a passed drill. Tests take one thing away.</summary>
internal sealed class ProtectedScene
{
    private readonly RootCommand _commands = CliRoot.Create(
        new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null }
    );

    public ProtectedScene()
    {
        Nodes = [.. Enumerable.Range(1, 3).Select(AddManager)];
        Control.Change(static transaction =>
            transaction.Put(
                transaction.Cluster! with
                {
                    Spec = new() { Production = true, EncryptsTraffic = true },
                    Encryption = EncryptionStage.Required,
                }
            )
        );
        AddReceiver(new() { Name = "ops", Type = ReceiverType.Webhook });
        Labels ofBackup = Labels
            .Empty.With(BackupLabels.Schedule, "true")
            .With(BackupLabels.Address, "s3:https://s3.example.org/b")
            .With(BackupScope.Label, BackupScope.AllData);
        Backup = AddPassedJob("cluster-backup", ofBackup);
        Drill = AddPassedJob("cluster-drill-all", Labels.Empty.With(BackupLabels.Drill, "all"));
    }

    public ControlScene Control { get; } = new();

    public IReadOnlyList<NodeId> Nodes { get; }

    public ServiceId Backup { get; }

    public ServiceId Drill { get; }

    public List<SiteCertificate> Sites { get; } = [];

    public static ServiceSpec Mounting(ServiceSpec spec, string mount) =>
        spec with
        {
            Container = spec.Container with { Mounts = [MountSyntax.Parse(mount).Value] },
        };

    /// <summary>Runs a service with one replica, a health check and a memory limit.</summary>
    public ServiceId Run(string name, Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceId id = Control.AddService(name, 1, spec => change(
                spec with
                {
                    Container = spec.Container with { HealthCheck = new() { Test = ["CMD", "true"] } },
                    Resources = new() { Limits = new(0, 64 << 20) },
                }
            ));
        Control.AgentsObey();
        Assert.All(Control.CurrentOf(id), static task => Assert.True(task.IsReady, task.Status.Error));
        return id;
    }

    public void Set(Func<ClusterSpec, ClusterSpec> change) =>
        Control.Change(transaction =>
            transaction.Put(transaction.Cluster! with { Spec = change(transaction.Cluster.Spec) })
        );

    public void SetProduction(bool isOn) => Set(spec => spec with { Production = isOn });

    public void Edit(ServiceId id, Func<ServiceRecord, ServiceRecord> change) =>
        Control.Change(transaction => transaction.Put(change(transaction.GetService(id)!)));

    public void LabelBackup(string key, string value) =>
        Edit(Backup, job => job with { Spec = job.Spec with { Labels = job.Spec.Labels.With(key, value) } });

    public void Report(NodeId id, NodeInventory inventory) =>
        Control.SetNode(id, node => node with { Description = node.Description with { Inventory = inventory } });

    public void AddReceiver(ReceiverSpec spec, bool isPaused = false) =>
        Control.Change(transaction =>
            transaction.Put(
                new ReceiverRecord
                {
                    Id = new(Control.Ids.Next()),
                    Spec = spec,
                    IsPaused = isPaused,
                }
            )
        );

    /// <summary>Also checks that the command line accepts each fix.</summary>
    public IReadOnlyList<Gap> Find()
    {
        IReadOnlyList<Gap> gaps = ProtectionRules.Find(Control.State, RouteCommands.TableOf(Control.State), Sites);
        foreach (Gap gap in gaps)
        {
            string[] words = [.. ShellWords.Split(gap.Fix).Value];
            Assert.Equal("cluster", words[0]);
            Assert.Empty(_commands.Parse(words[1..], CliProgram.AsTyped).Errors);
        }

        return gaps;
    }

    /// <param name="expected">Each as <c>KIND: SUBJECT: FIX</c>.</param>
    public void AssertGaps(params string[] expected) =>
        Assert.Equal(expected, Find().Select(static gap => $"{gap.Kind.Name}: {gap.Subject}: {gap.Fix}"));

    private NodeId AddManager(int number)
    {
        NodeId id = Control.AddNode($"m{number}", role: NodeRole.Manager);
        Control.SetNode(id, node =>
            node with
            {
                Manager = new((ulong)number, $"m{number}:2377", FeatureLevels.Supported),
                Description = node.Description with
                {
                    FeatureLevel = FeatureLevels.Supported,
                    Encryption = new() { Stage = EncryptionStage.Required },
                },
            }
        );
        return id;
    }

    private ServiceId AddPassedJob(string name, Labels labels)
    {
        ServiceId id = Control.AddService(name, 1, static spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Schedule = new() { Cron = "0 3 * * *" },
            }
        );
        Control.Settle();
        JobRun passed = new() { Run = 1, State = JobRunState.Completed };
        Edit(id, job => job with { Spec = job.Spec with { Labels = labels }, Job = job.Job! with { Runs = [passed] } });
        return id;
    }
}
