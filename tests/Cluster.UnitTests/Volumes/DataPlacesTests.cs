using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Containers.Wire.Containers;
using Cluster.Volumes.Places;
using Google.Protobuf;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class DataPlacesTests : IDisposable
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SnapshotNode _node = new(Environment.GetEnvironmentVariable("CLUSTER_TEST_POOL") == "1");
    private readonly string _host = Directory.CreateTempSubdirectory("host-").FullName;

    private IDataPlaces Places => _node.Snapshots.Places;

    public void Dispose()
    {
        _node.Dispose();
        FileTrees.Delete(_host);
    }

    [Fact]
    public async Task Shows_volumes_directories_and_files_as_they_were_in_one_pause()
    {
        string directory = Directory.CreateDirectory(Path.Combine(_host, "wal")).FullName;
        string file = Path.Combine(_host, "state.db");
        _node.Run("echo 0 >n");
        await File.WriteAllTextAsync(file, "0", None);
        _node.StartWriter(Path.Combine(_node.Store.PathOf("db"), "n"), Path.Combine(directory, "n"), file);

        await using IPlaceViews held = await Places.ViewAsync(["db", directory, file], ISharedPause.None, None);

        Assert.All(held.Views, static view => Assert.Equal("", view.Error));
        Assert.Equal([false, false, true], held.Views.Select(static view => view.IsFile));
        string[] numbers =
        [
            .. held.Views.Select(static view => File.ReadAllText(Assert.Single(Directory.GetFiles(view.Path)))),
        ];
        Assert.NotEqual("0\n", Assert.Single(numbers.Distinct()));
    }

    [Fact]
    public async Task A_view_has_every_kind_of_file_and_ends_with_its_request()
    {
        _node.Run(
            "mkdir -p a/b; echo one >a/b/file; ln a/b/file same; ln -s /etc/passwd out; : >empty; truncate -s 9M holes; chmod 640 same"
        );
        string before = _node.Picture();
        PlaceView view;
        await using (IPlaceViews held = await Places.ViewAsync(["db"], ISharedPause.None, None))
        {
            view = Assert.Single(held.Views);
            _node.Run("echo two >same; rm empty");
            Assert.Equal(before, _node.Picture(view.Path));
            Assert.Equal(7, view.Entries);
        }

        Assert.False(Directory.Exists(view.Path));
        Assert.Empty(await _node.Snapshots.ListAsync(None));
    }

    [Fact]
    public async Task A_missing_place_has_an_error_and_the_others_have_views()
    {
        _node.Run("echo 1 >file");
        string[] places = ["gone", Path.Combine(_host, "gone"), "/dev/null", "../db", "db"];

        await using IPlaceViews held = await Places.ViewAsync(places, ISharedPause.None, None);

        Assert.Equal(places, held.Views.Select(static view => view.Place));
        Assert.All(held.Views.SkipLast(1), static view =>
            Assert.Contains(view.Place, view.Error, StringComparison.Ordinal)
        );
        Assert.Equal("1\n", _node.Run("cat file", held.Views[^1].Path));
        Assert.Equal(new Dictionary<string, long> { ["db"] = 2 }, await Places.MeasureAsync(places, None));
        Assert.Equal(
            ["/dev/null", "/proc"],
            await Places.FindPathsAsync(["/dev/null", "/no/such/path", "/proc", "proc"])
        );
    }

    [Theory]
    [InlineData("mkdir site/db; echo rows >site/db/file", "")]
    [InlineData("mkdir site/real; echo rows >site/real/file; ln -s real site/db", "")]
    [InlineData("mkdir disk; echo rows >disk/file; ln -s ../disk site/db", "/site/db leads through a link to ")]
    [InlineData("true", "/site/db does not exist on this node")]
    public async Task A_view_has_the_files_of_the_paths_below_it_or_fails(string script, string error)
    {
        _node.Run($"mkdir site; {script}", _host);

        await using IPlaceViews held = await Places.ViewAsync(
            [$"{_host}/site", $"{_host}/site/db"],
            ISharedPause.None,
            None
        );

        PlaceView site = held.Views[0];
        Assert.Contains(error, site.Error, StringComparison.Ordinal);
        Assert.Equal(error.Length == 0, site.Error.Length == 0);
        Assert.Equal("", held.Views[1].Path);
        if (error.Length == 0)
        {
            Assert.Equal("rows\n", _node.Run("cat db/file", site.Path));
        }
    }

    [Fact]
    public async Task Delivers_a_directory_and_keeps_each_former_one()
    {
        string path = Path.Combine(_host, "new", "data");

        Assert.Null(await DeliverAsync("echo 1 >a", path));
        Assert.Equal(path + ".before", await DeliverAsync("echo 2 >b", path));
        Assert.Equal(path + ".before-2", await DeliverAsync("echo 3 >c", path));

        Assert.Equal(
            "data/c:3\ndata.before/a:1\ndata.before-2/b:2\n",
            _node.Run("cd new; grep -r . data data.before data.before-2", _host)
        );
        Assert.Equal(3, Directory.GetFileSystemEntries(Path.Combine(_host, "new")).Length);
    }

    [Fact]
    public async Task Delivers_a_file_to_the_target_of_a_link()
    {
        _node.Run("echo old >real; ln -s real link", _host);

        await DeliverAsync("echo new >file", Path.Combine(_host, "link"), isFile: true);

        Assert.Equal("real\nnew\nold\n", _node.Run("readlink link; cat real real.before", _host));
    }

    [Fact]
    public async Task A_refused_delivery_changes_nothing()
    {
        _node.Run("mkdir data; echo old >data/a", _host);
        string path = Path.Combine(_host, "data");
        string before = _node.Picture(path);

        await Assert.ThrowsAsync<RuntimeException>(() => DeliverAsync("echo new >other", path, isFile: true));
        await Assert.ThrowsAsync<RuntimeException>(() => DeliverAsync("echo new >a", _node.Store.PathOf("db")));
        await Assert.ThrowsAsync<RuntimeException>(() =>
            Places.DeliverAsync("ended", path, isFile: false, "before", None)
        );
        _node.Running.Add("container");
        await Assert.ThrowsAsync<RuntimeException>(() => DeliverAsync("echo new >a", path));

        Assert.Equal(before, _node.Picture(path));
        Assert.Equal([path], Directory.GetFileSystemEntries(_host));
    }

    [Fact]
    public void The_writers_of_a_path_have_a_writable_bind_mount_that_overlaps_it()
    {
        Container[] containers =
        [
            Mounting("same", "/none/data", "rw"),
            Mounting("above", "/none", "rw"),
            Mounting("below", "/none/data/wal", "rw"),
            Mounting("reader", "/none/data", "ro"),
            Mounting("beside", "/none/data2", "rw"),
        ];

        Assert.Equal(
            ["same", "above", "below"],
            ContainerPlaceUsers.WritersOf("/none/data", ContainerPlaceUsers.BindsOf(containers))
        );

        static Container Mounting(string id, string source, string mode) =>
            new()
            {
                Id = id,
                Spec = new()
                {
                    Value = ByteString.CopyFromUtf8(
                        $$"""{"mounts":[{"destination":"/data","source":"{{source}}","options":["rbind","{{mode}}"]}]}"""
                    ),
                },
            };
    }

    [Theory]
    [InlineData("ln -s root/data source", "root", false)]
    [InlineData("ln -s root/data source", "ended jail root", false)]
    [InlineData("mkdir source", "root", true)]
    [InlineData("ln -s jail/data source", "ended root", true)]
    [InlineData("mkdir source", "ended", false)]
    [InlineData("rmdir root/data; touch root/data source", "root", false)]
    [InlineData("rmdir root/data; touch source; touch -d tomorrow root/data", "root", true)]
    public void A_source_is_replaced_if_the_processes_write_only_to_something_else(
        string script,
        string roots,
        bool expected
    )
    {
        _node.Run($"mkdir -p root/data jail/data; {script}", _host);
        ContainerPlaceUsers.Bind bind = new("task", $"{_host}/source", "", "/data", IsWritable: true);

        Assert.Equal(
            expected,
            ContainerPlaceUsers.IsReplaced(bind, roots.Split(' ').Select(root => $"{_host}/{root}"))
        );
    }

    private async Task<string?> DeliverAsync(string script, string path, bool isFile = false)
    {
        await using IVolumeStage stage = await _node.Snapshots.StageAsync("", 0, None);
        _node.Run(script, stage.Path);
        return await Places.DeliverAsync(stage.Id, path, isFile, "before", None);
    }
}
