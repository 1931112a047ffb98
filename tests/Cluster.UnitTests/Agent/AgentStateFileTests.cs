using System.Diagnostics;
using System.Globalization;
using Cluster.Agent.State;
using Cluster.Api.Codec;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Hashing;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Agent;
using Cluster.Testing.Store;
using Cluster.UnitTests.Architecture;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Agent;

public sealed class AgentStateFileTests : IDisposable
{
    private static readonly AgentStateIdentity Identity = new(new ClusterId(1), new NodeId(2));
    private readonly string _directory = Directory.CreateTempSubdirectory("agent-state-").FullName;

    private string Path => System.IO.Path.Combine(_directory, "tasks");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Remembers_what_was_appended()
    {
        AgentState written;
        using (AgentStateFile file = AgentStateFile.Open(Path, Identity))
        {
            Assert.Empty(file.Loaded.Items);
            file.Append(SomeChanges());
            file.Append([new AgentStateChange.RemoveItem(AssignmentKey.Of(AssignmentBuilder.Id(2))), Status(3, TaskState.Complete, isCleared: true)]);
            written = Expected(
                SomeChanges(),
                [new AgentStateChange.RemoveItem(AssignmentKey.Of(AssignmentBuilder.Id(2))), Status(3, TaskState.Complete, isCleared: true)]);
        }

        CheckLoads(written);
        CheckLoads(written);
    }

    [Fact]
    public void Keeps_a_promise_for_as_long_as_its_volume()
    {
        AssignmentKey volume = new(AssignmentKind.Volume, 7);
        AgentStateChange.PutPromise promise = new(new(7), new ClusterTime(5));
        Reopen(new AgentStateChange.PutItem(new PackedItem(volume, 2, Google.Protobuf.ByteString.Empty)), promise);
        Assert.Equal(promise, Assert.Single(Reopen().Promises));
        Assert.Equal(promise, Assert.Single(Reopen(new AgentStateChange.RemoveItem(volume)).Promises));
        Assert.Empty(Reopen().Promises);

        AgentState Reopen(params AgentStateChange[] changes)
        {
            using AgentStateFile file = AgentStateFile.Open(Path, Identity);
            file.Append(changes);
            return file.Loaded;
        }
    }

    [Theory]
    [InlineData(AssignmentKind.Routes)]
    [InlineData(AssignmentKind.Service)]
    [InlineData(AssignmentKind.Endpoint)]
    public void Writes_changes_of_access_at_once(AssignmentKind kind)
    {
        PackedItem item = new(new AssignmentKey(kind, 1), 2, Google.Protobuf.ByteString.Empty);
        using AgentStateFile file = AgentStateFile.Open(Path, Identity);
        foreach (AgentStateChange change in (AgentStateChange[])[new AgentStateChange.PutItem(item), new AgentStateChange.RemoveItem(item.Key)])
        {
            long before = new FileInfo(Path).Length;
            file.Append([change]);
            Assert.True(new FileInfo(Path).Length > before, $"a crash would lose {change}");
            Assert.Equal(kind == AssignmentKind.Endpoint, change.MayWait);
        }
    }

    [Fact]
    public void Is_readable_by_its_owner_only()
    {
        AgentStateFile.Open(Path, Identity).Dispose();
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path));
    }

    /// <summary>Made by Compatibility/Stored/make-f8a716d.</summary>
    [Fact]
    public void Takes_over_what_format_1_holds()
    {
        File.Copy(System.IO.Path.Combine(Sources.Root, "tests/Cluster.UnitTests/Compatibility/Stored/f8a716d/tasks"), Path);
        for (int opening = 1; opening <= 2; opening++)
        {
            using AgentStateFile file = AgentStateFile.Open(Path, Identity);
            Assert.Null(file.Damage);
            Assert.Equal((7UL, 99UL), (file.Loaded.Incarnation, file.Loaded.Version));
            TaskTemplate template = Assert.IsType<TaskTemplate>(AssignmentCodec.ReadContent(file.Loaded.Items[0], _ => null));
            Assert.Equal(("lab/web:1", "A=1", 80), (template.Container.Image, template.Container.Env[0], template.Ports[0].TargetPort));
            Assert.True(TaskTemplates.IsConsistent(template));
            TaskAssignment[] tasks =
                [.. file.Loaded.Items.Skip(1).Select(item => (TaskAssignment)AssignmentCodec.ReadContent(item, _ => template)!)];
            Assert.Equal(
                [(new TaskId(11), 1, TaskState.Running), (new TaskId(12), 2, TaskState.Shutdown)],
                tasks.Select(t => (t.TaskId, t.Slot, t.DesiredState)));
            Assert.Equal((new ServiceId(21), "web", "b"), (tasks[0].ServiceId, tasks[0].ServiceName, tasks[0].ServiceLabels.Get("a")));
            Assert.Equal([new HostPort(PortProtocol.Tcp, 80, 8080)], tasks[0].HostPorts);
            Assert.Equal(
                [(TaskState.Running, 42, null, false), (TaskState.Failed, 0, 137, true)],
                file.Loaded.Statuses.Select(one => (one.Status.State, (int)one.Status.Pid, one.Status.ExitCode, one.IsCleared)));
        }
    }

    /// <summary>When others have filled the disk, it must take in which of them is to go.</summary>
    [Fact]
    public async Task Has_room_for_what_will_be_appended()
    {
        using AgentStateFile file = AgentStateFile.Open(Path, Identity);
        using Process stat = Process.Start(new ProcessStartInfo("stat", ["-c", "%b", Path]) { RedirectStandardOutput = true })!;
        long taken = 512 * long.Parse(await stat.StandardOutput.ReadToEndAsync(), CultureInfo.InvariantCulture);
        Assert.True(taken >= 1 << 20 && new FileInfo(Path).Length < 1 << 10);
    }

    [Fact]
    public void Forgets_only_the_write_that_was_cut_short()
    {
        long whole = WriteInTwoSteps(out AgentState first);
        byte[] bytes = File.ReadAllBytes(Path);
        for (long length = whole; length < bytes.Length; length++)
        {
            File.WriteAllBytes(Path, bytes[..(int)length]);
            CheckLoads(first);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void Takes_zeros_at_the_end_for_a_write_that_was_cut_short(int written)
    {
        long whole = WriteInTwoSteps(out AgentState first);
        byte[] bytes = File.ReadAllBytes(Path);
        bytes.AsSpan((int)whole + written).Clear();
        File.WriteAllBytes(Path, bytes);
        CheckLoads(first);
    }

    [Fact]
    public void Starts_empty_and_keeps_the_file_when_it_is_damaged()
    {
        WriteInTwoSteps(out _);
        byte[] bytes = File.ReadAllBytes(Path);
        bytes[70] ^= 1;
        File.WriteAllBytes(Path, bytes);
        using AgentStateFile file = AgentStateFile.Open(Path, Identity);
        Assert.NotNull(file.Damage);
        Assert.Empty(file.Loaded.Items);
        Assert.Equal(bytes, File.ReadAllBytes(Path + ".damaged"));
        file.Append(SomeChanges());
    }

    [Fact]
    public void Never_fails_but_starts_empty_or_older_on_any_changed_byte()
    {
        WriteInTwoSteps(out _);
        byte[] bytes = File.ReadAllBytes(Path);
        for (int i = StateFileFormat.PreambleBytes; i < bytes.Length; i++)
        {
            byte[] bad = [.. bytes];
            bad[i] ^= 0x41;
            AgentStateReading reading = AgentStateReader.Read(bad, Identity);
            Assert.True(reading.State.Statuses.Length <= 4);
        }
    }

    [Fact]
    public void Refuses_an_unknown_version_with_its_number()
    {
        AgentStateFile.Open(Path, Identity).Dispose();
        byte[] bytes = File.ReadAllBytes(Path);
        bytes[8] = 7;
        File.WriteAllBytes(Path, bytes);
        Assert.Contains("version 7", Assert.Throws<AgentStateException>(() => AgentStateFile.Open(Path, Identity)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_the_file_of_another_node()
    {
        AgentStateFile.Open(Path, Identity).Dispose();
        Assert.Throws<AgentStateException>(() => AgentStateFile.Open(Path, Identity with { NodeId = new NodeId(3) }));
        Assert.Throws<AgentStateException>(() => AgentStateFile.Open(Path, Identity with { ClusterId = new ClusterId(3) }));
    }

    [Fact]
    public void Stays_small_however_often_a_task_changes()
    {
        using (AgentStateFile file = AgentStateFile.Open(Path, Identity))
        {
            file.Append(SomeChanges());
            AgentStateChange[] batch = [.. Enumerable.Range(0, 1000).Select(i => Status(1, TaskState.Running, isCleared: i % 2 == 0))];
            for (int i = 0; i < 60; i++) file.Append(batch);
        }

        Assert.True(new FileInfo(Path).Length < 2 << 20);
        using AgentStateFile again = AgentStateFile.Open(Path, Identity);
        Assert.Equal(3, again.Loaded.Statuses.Length);
        Assert.Equal(TaskState.Running, again.Loaded.Statuses[0].Status.State);
    }

    [Fact]
    public void Never_holds_what_is_in_a_secret()
    {
        SecretRecord secret = StoreRows.File(5) with { Content = [.. "hunter2hunter2"u8] };
        using (AgentStateFile file = AgentStateFile.Open(Path, Identity))
            file.Append([new AgentStateChange.PutItem(SentAssignments.Pack(AssignmentItem.Of(secret)))]);
        Assert.Equal(-1, File.ReadAllBytes(Path).AsSpan().IndexOf("hunter2"u8));
        using AgentStateFile again = AgentStateFile.Open(Path, Identity);
        Assert.Equal(AssignmentKey.Of(secret.Id), Assert.Single(again.Loaded.Items).Key);
    }

    private static AgentStateChange[] SomeChanges() =>
    [
        new AgentStateChange.Position(3, 77),
        .. Put(new AssignmentBuilder(1).Port(80).ServiceLabel("a", "b").Build()),
        .. Put(new AssignmentBuilder(2).With(c => c with { Image = "other" }).Build()),
        .. Put(new AssignmentBuilder(3).Desired(TaskState.Shutdown).Build()),
        Status(1, TaskState.Running, isCleared: false),
    ];

    private static IEnumerable<AgentStateChange> Put(TaskAssignment task) =>
        SentAssignments.ItemsOf([task]).Select(item => new AgentStateChange.PutItem(SentAssignments.Pack(item)));

    private static AgentStateChange.PutStatus Status(int task, TaskState state, bool isCleared) => new(
        AssignmentBuilder.Id(task), new TaskStatus { State = state, Since = new ClusterTime(5), Message = "m", Error = "e", ExitCode = 0, Pid = 9 },
        isCleared);

    private static AgentState Expected(params AgentStateChange[][] batches)
    {
        AgentStateBuilder builder = new();
        foreach (AgentStateChange change in batches.SelectMany(batch => batch)) builder.Apply(change);
        return builder.Build();
    }

    private long WriteInTwoSteps(out AgentState first)
    {
        using AgentStateFile file = AgentStateFile.Open(Path, Identity);
        file.Append(SomeChanges());
        first = Expected(SomeChanges());
        long whole = new FileInfo(Path).Length;
        file.Append([.. Put(AssignmentBuilder.Task(4))]);
        return whole;
    }

    private void CheckLoads(AgentState expected)
    {
        using AgentStateFile file = AgentStateFile.Open(Path, Identity);
        Assert.Null(file.Damage);
        Assert.Equal((expected.Incarnation, expected.Version), (file.Loaded.Incarnation, file.Loaded.Version));
        Assert.Equal(expected.Items.AsEnumerable(), file.Loaded.Items.AsEnumerable());
        Assert.Equal(expected.Statuses.AsEnumerable(), file.Loaded.Statuses.AsEnumerable());
    }
}
