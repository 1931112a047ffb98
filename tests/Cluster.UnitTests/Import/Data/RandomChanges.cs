namespace Cluster.UnitTests.Import.Data;

/// <summary>Writes bash scripts that change a tree at random. Names, sizes and times are few, so that they collide.</summary>
internal sealed class RandomChanges(int seed)
{
    private static readonly string[] Directories = [".", ".", "./a", "./b", "./a/b"];
    private static readonly string[] Names = ["a", "b", "c", "'-d *[e]'", @"$'f\n\xff\\'"];
    private static readonly int[] Sizes = [0, 513, 513, 70_000, 300_001];

    private readonly Random _random = new(seed);

    /// <summary>A change that does not fit the tree fails, and is skipped.</summary>
    public string Next(int count) =>
        $"set +e; exec 2>/dev/null\n{string.Join('\n', Enumerable.Range(0, count).Select(_ => NextChange()))}\ntrue";

    private string NextChange()
    {
        string path = NextPath();
        string other = NextPath();
        string directory = Pick(Directories);
        string any = Pick([path, directory]);
        int number = _random.Next(1000, 9999);
        int size = Pick(Sizes);
        string create = $"rm -f {path}; seq {number} 99999 | head -c {size} >{path}; touch -d @5 {path}";
        string patch = $"dd of={path} conv=notrunc oflag=seek_bytes";
        return Pick([
            create,
            create,
            create,
            $"rm -f {directory}; mkdir -p {directory}",
            $"rm -rf {path}",
            $"mv -T {path} {other}",
            "mv -T a swap; mv -T b a; mv -T swap b",
            $"ln -fT {path} {other}",
            $"ln -fT {other} {path}",
            $"cp -aT {path} copy; mv -T copy {path}; rm -rf copy",
            $"ln -sfT missing/{number} {path}",
            $"mkfifo {path}",
            $"[ -f {path} ] && echo {number} | {patch} && touch -d @5 {path}",
            $"[ -f {path} ] && head -c {size} /dev/zero | {patch} seek=512",
            $"[ -f {path} ] && truncate -s {size * 3} {path}",
            $"chmod {Pick(["700", "755", "2770", "4711", "1777"])} {any}",
            $"chown -h {number}:{number + 1} {any}",
            $"touch -h -d @5.{number} {any}",
            $"setfattr -n user.note -v {new string('x', number % 50)}{number} {any}",
            $"setfattr -x user.note {any}",
            $"setfacl {Pick(["-m", "-dm"])} u:{number}:rx {any}",
            $"setfacl -b {any}",
        ]);
    }

    private string NextPath() => $"{Pick(Directories)}/{Pick(Names)}";

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
