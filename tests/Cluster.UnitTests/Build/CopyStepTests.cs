using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.Build;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Containers.Mounts;
using Cluster.Model.Parsing;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Build;

/// <summary>Which files of a context come to which places of an image.</summary>
public sealed class CopyStepTests : IDisposable
{
    private const string Link = "-> ";

    private readonly TemporaryDirectory _directory = new();

    /// <summary>Into an image with /usr/bin, to which /bin leads, and a /tmp that is everybody's.</summary>
    [Theory]
    [InlineData("COPY one /", "one=1")]
    [InlineData("COPY one two /new/", "new/ new/one=1 new/two=2")]
    [InlineData("COPY one renamed", "app/ app/renamed=1")]
    [InlineData("COPY one /tmp", "tmp/ tmp/one=1")]
    [InlineData("COPY one /bin/", "usr/ usr/bin/ usr/bin/one=1")]
    [InlineData("COPY folder /all", "all/ all/deep/ all/deep/three=3 all/link-> ../one")]
    [InlineData("COPY fold*/deep/t* /x", "x=3")]
    [InlineData("COPY t* o?e ./", "app/ app/two=2 app/one=1")]
    [InlineData("COPY leads /x", "x=1")]
    [InlineData("COPY outside /x", "x=1")]
    [InlineData("COPY root /", "usr/ usr/bin/ usr/bin/tool=4")]
    [InlineData("COPY packed.tar.gz /x/", "x/ x/packed.tar.gz=…")]
    [InlineData("ADD packed.tar.gz /x/", "x/ x/inside=5")]
    [InlineData("ADD one /x", "x=1")]
    [InlineData("ADD --unpack=false packed.tar.gz /", "packed.tar.gz=…")]
    [InlineData("COPY --link one two /tmp", "tmp/ tmp/one=1 tmp/two=2")]
    [InlineData("COPY one yarn.lock* /", "one=1")]
    [InlineData("COPY yarn.lock* /", "")]
    [InlineData("COPY --exclude=deep folder /x", "x/ x/link-> ../one")]
    [InlineData("COPY --exclude=t* --exclude=x ??? /", "one=1")]
    [InlineData("COPY --parents one **/thr* /x", "x/ x/one=1 x/folder/ x/folder/deep/ x/folder/deep/three=3")]
    [InlineData("COPY --parents ./folder/./deep /", "deep/ deep/three=3")]
    [InlineData("COPY <<EOF /x\n'$MODE' \\$a \\n\nEOF", "x='750' $a \\n\n")]
    [InlineData("COPY <<-\"a\" <<b /\n\t$MODE\na\nb", "a=$MODE\n b=")]
    public void Brings_files_to_their_places(string line, string expected) => Assert.Equal(expected, Write(line));

    [Fact]
    public void Gives_them_owner_and_mode()
    {
        PaxTarEntry[] entries = [.. Entries("COPY --chown=5 --chmod=640 one /tmp/x")];
        Assert.Equal([(0, 0, 0x3ff), (5, 5, 0x1a0)], entries.Select(static entry => (entry.Uid, entry.Gid, (int)entry.Mode)));
        Assert.Equal((999, 1000), (Entries("COPY --chown=redis one /x")[0].Uid, Entries("COPY --chown=redis one /x")[0].Gid));
        Assert.Equal([(0, 0, 0x3ff), (0, 0, 0x1a4)], Entries("COPY one /tmp/x").Select(static entry => (entry.Uid, entry.Gid, (int)entry.Mode)));
        Assert.Equal(7, Entries("ADD packed.tar.gz /")[0].Uid); // who packed it knows whose they are
    }

    [Theory]
    [InlineData("$MODE", "750", "750")]
    [InlineData("+x", "755", "755")]
    [InlineData("u=rwX,go=X", "711", "600")]
    [InlineData("g=u,o-rx+t", "1770", "1660")]
    public void Changes_modes_as_chmod_does(string mode, string directory, string file) => Assert.Equal(
        [directory, file],
        Entries($"COPY --chmod={mode} folder /")[..2].Select(static entry => Convert.ToString((int)entry.Mode, 8)));

    [Fact]
    [Needs("xz")]
    public void Unpacks_archives_of_xz()
    {
        string path = Path.Combine(_directory.Path, "files.tar");
        File.WriteAllBytes(path, Pack(("inside", "5")).ToArray());
        using (System.Diagnostics.Process xz = System.Diagnostics.Process.Start("xz", [path])) xz.WaitForExit();
        byte[] packed = File.ReadAllBytes(path + ".xz");
        using ArchiveTree files = ArchiveTree.TryRead(new MemoryStream(packed), _directory.Path, isOwned: true)!;
        Assert.Equal(1, files.Find("inside")!.Length);
        Assert.Throws<RuntimeException>(
            () => ArchiveTree.TryRead(new MemoryStream(packed[..40]), _directory.Path, isOwned: true));
    }

    [Theory]
    [InlineData("COPY none /", "COPY failed: file not found in build context or excluded by .dockerignore: stat none")]
    [InlineData("COPY one two /x", "must be a directory and end with a /")]
    [InlineData("COPY one", "COPY requires at least two arguments")]
    [InlineData("COPY https://example.org/x /", "COPY does not accept URLs")]
    [InlineData("ADD --keep-git-dir https://example.org/x.git#main /", "write RUN git clone")]
    [InlineData("ADD --checksum=sha256:00 one /", "is for a single URL")]
    [InlineData("COPY --chmod=rwx one /", "write it as 755")]
    public void Says_what_is_wrong(string line, string reason) =>
        Assert.Contains(reason, Assert.Throws<RuntimeException>(() => Write(line)).Message, StringComparison.Ordinal);

    [Fact]
    public void Knows_by_a_digest_what_has_changed()
    {
        string Of(string line, string one) => Read(line).DigestOf(Read(line).SourcesIn(Context(one), isSent: true));
        Assert.Equal(Of("COPY folder /x", "1"), Of("COPY folder /x", "other"));
        Assert.Equal(Of("COPY --exclude=*[ez] . /x", "1"), Of("COPY --exclude=*[ez] . /x", "other"));
        Assert.NotEqual(Of("COPY . /x", "1"), Of("COPY . /x", "other"));
    }

    [Theory]
    [InlineData("# one\n*ne\n/folder/deep", "folder/link leads outside packed.tar.gz root/bin/tool two")]
    [InlineData("*\n!folder/deep\nroot/**", "folder/deep/three")]
    [InlineData("*\n!./folder/deep\n ! one\n.\n", "folder/deep/three one")]
    [InlineData("**/t*", "folder/link leads one outside packed.tar.gz")]
    public void Leaves_out_what_is_ignored(string ignored, string expected)
    {
        ArchiveTree files = Context("1");
        files.Remove(IgnoreRules.Parse(ignored).Value.Ignores);
        Assert.Equal(expected, string.Join(' ', files.Below("").Where(static file => file.Entry.EntryType != TarEntryType.Directory)
            .Select(static file => file.Path)));
    }

    public void Dispose() => _directory.Dispose();

    private static CopyStep Read(string line) => CopyStep.Read(
        Dockerfile.Parse("FROM x\n" + line).Stages[0].Steps[0],
        new ImageSettings(new JsonObject { ["WorkingDir"] = "/app" }),
        new Words('\\', static name => name == "MODE" ? "750" : null, new DockerfileBudget()));

    private string Write(string line) => string.Join(' ', Entries(line).Select(static entry => entry.EntryType switch
    {
        TarEntryType.Directory => entry.Name,
        TarEntryType.SymbolicLink => entry.Name + Link + entry.LinkName,
        _ when entry.Name.EndsWith(".gz", StringComparison.Ordinal) => entry.Name + "=…",
        _ => $"{entry.Name}={new StreamReader(entry.DataStream ?? Stream.Null).ReadToEnd()}",
    }));

    private List<PaxTarEntry> Entries(string line)
    {
        using MemoryStream layer = new();
        ImageView image = new(Look, new UserDatabase("redis:x:999:1000::/:/bin/sh", ""));
        CopyStep step = Read(line);
        CopySource[] sources =
            [.. step.DocumentSources(DateTimeOffset.UnixEpoch), .. step.SourcesIn(Context("1"), isSent: true)];
        step.Write(sources, _directory.Path, DateTimeOffset.UnixEpoch, layer, image);
        layer.Position = 0;
        using TarReader reader = new(layer);
        List<PaxTarEntry> entries = [];
        while (reader.GetNextEntry(copyData: true) is PaxTarEntry entry) entries.Add(entry);
        return entries;
    }

    private static ImagePlace? Look(string path) => path switch
    {
        "" or "usr" or "usr/bin" => new ImagePlace(path, true, (UnixFileMode)0x1ed, 0, 0),
        "bin" => new ImagePlace("usr/bin", true, (UnixFileMode)0x1ed, 0, 0),
        "tmp" => new ImagePlace("tmp", true, (UnixFileMode)0x3ff, 0, 0),
        _ => null,
    };

    private ArchiveTree Context(string one)
    {
        MemoryStream packed = new();
        using (GZipStream gzip = new(packed, CompressionLevel.Fastest, leaveOpen: true)) gzip.Write(Pack(("inside", "5")).ToArray());
        MemoryStream context = Pack(
            ("./one", one), ("two", "2"), ("folder/deep/three", "3"), ("folder/link", Link + "../one"), ("leads", Link + "folder/link"),
            ("outside", Link + "/../../one"), ("root/bin/tool", "4"), ("packed.tar.gz", Encoding.Latin1.GetString(packed.ToArray())));
        return ArchiveTree.TryRead(context, _directory.Path, isOwned: true)!;
    }

    private static MemoryStream Pack(params (string Path, string Content)[] files)
    {
        MemoryStream archive = new();
        using TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        foreach ((string path, string content) in files)
        {
            tar.WriteEntry(content.StartsWith(Link, StringComparison.Ordinal)
                ? new PaxTarEntry(TarEntryType.SymbolicLink, path) { LinkName = content[Link.Length..] }
                : new PaxTarEntry(TarEntryType.RegularFile, path) { Uid = 7, DataStream = new MemoryStream(Encoding.Latin1.GetBytes(content)) });
        }

        return archive;
    }
}
