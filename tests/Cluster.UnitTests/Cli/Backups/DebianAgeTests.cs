using System.Diagnostics;
using Cluster.Age;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>Debian's age opens what is written here, and the other way round: whoever has lost the cluster needs nothing of it.</summary>
[Needs("age", "script")]
public sealed class DebianAgeTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("age-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(65_536)]
    [InlineData(65_537)]
    [InlineData(200_000)]
    public async Task Opens_and_writes_the_same_files(int length)
    {
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        string key = At("key"), ours = At("ours"), theirs = At("theirs"), clear = At("clear");
        await File.WriteAllTextAsync(key, AgeKeys.Identity);
        await using (FileStream file = File.Create(ours))
        {
            using AgeWriter writer = new(file, [X25519Recipient.Parse(AgeKeys.Recipient)!]);
            writer.Write(content);
            writer.Finish();
        }

        await RunAsync("", "age", "-d", "-i", key, "-o", clear, ours);
        Assert.Equal(content, await File.ReadAllBytesAsync(clear));

        await RunAsync("", "age", "-r", AgeKeys.Recipient, "-o", theirs, clear);
        await using FileStream written = File.OpenRead(theirs);
        using MemoryStream opened = new();
        await using AgeReader reader = new(written, AgeHeader.Read(written).Open([X25519Identity.Parse(AgeKeys.Identity)!])!);
        await reader.CopyToAsync(opened);
        Assert.Equal(content, opened.ToArray());
    }

    [Fact]
    public async Task Opens_a_backup_with_its_passphrase()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Backup = BackupCommandTests.BackupOf("cluster-1");
        daemon.Input = "correct horse\n";
        await daemon.OkAsync("backup", "create", "--passphrase-file", "-", At("b"));

        // It asks on a terminal only, which script makes.
        await RunAsync("correct horse\n", "script", "--quiet", "--return", "--command", $"age -d -o '{At("clear")}' '{At("b")}'", "/dev/null");
        Assert.Equal(daemon.Control.Backup, await File.ReadAllBytesAsync(At("clear")));
    }

    [Fact]
    public async Task Reads_an_armored_backup_that_a_mail_program_has_changed()
    {
        byte[] content = new byte[100_000];
        new Random(1).NextBytes(content);
        await File.WriteAllBytesAsync(At("clear"), content);
        await RunAsync("", "age", "--armor", "-r", AgeKeys.Recipient, "-o", At("b"), At("clear"));
        string text = "\r\n" + (await File.ReadAllTextAsync(At("b"))).ReplaceLineEndings(" \r\n");
        await File.WriteAllTextAsync(At("b"), text);
        Cluster.Backups.BackupFile backup = new(At("b"));
        Assert.True(backup.Unlock([X25519Identity.Parse(AgeKeys.Identity)!]));
        Assert.Equal(content, ReadAll());
        await File.WriteAllTextAsync(At("b"), text[..^1000]);
        Assert.Equal("it is truncated", Assert.Throws<AgeException>(ReadAll).Message);

        byte[] ReadAll()
        {
            using Stream clear = backup.OpenContent();
            using MemoryStream all = new();
            clear.CopyTo(all);
            return all.ToArray();
        }
    }

    private static async Task RunAsync(string input, string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program} ended with {process.ExitCode}: {output}{await errors}");
    }

    private string At(string name) => Path.Combine(_directory, name);
}
