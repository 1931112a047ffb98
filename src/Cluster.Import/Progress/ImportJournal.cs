using System.Text;
using System.Text.Json;
using Cluster.Client.Ssh;

namespace Cluster.Import.Progress;

/// <summary>
/// The records of all imports from a source. They are a file on its host, so any machine can resume, and an undo needs
/// no cluster. One script holds the lock and writes the file, so a command that has lost the lock cannot enter another
/// phase.
/// </summary>
internal sealed class ImportJournal(HostShell shell, string directory) : IDisposable
{
    private const string Format = "cluster-import 1";
    private const string Ready = "ready";

    private ScriptProcess? _writer;

    public IReadOnlyList<ImportRecord> Records { get; private set; } = [];

    /// <summary>Takes the lock, which ends with the connection. Call it before reading.</summary>
    public async Task LockAsync(CancellationToken ct)
    {
        string script = $$"""
            set -e
            umask 077
            mkdir -p {{ShellText.Quote(directory)}}
            cd {{ShellText.Quote(directory)}}
            exec 9>>lock
            flock -w 3 9 || {
                echo "another import is in progress: wait for it, or if its machine is gone, end process $(cat lock) on this host" >&2
                exit 1
            }
            echo $$ >lock
            while echo {{Ready}} && read -r length; do
                head -c "$length" >next
                [ "$(wc -c <next)" = "$length" ]
                sync next
                mv next journal.json
                sync .
            done
            """;
        _writer = await shell.StartAsync(script, Privilege.Root, ct);
        await WaitUntilReadyAsync("cannot start", ct);
    }

    public async Task ReadAsync(CancellationToken ct)
    {
        string path = ShellText.Quote($"{directory}/journal.json");
        string text = await shell.RunAsync(
            $"reading {path}",
            $"if [ -e {path} ]; then cat {path} && echo; fi",
            Privilege.Root,
            ct
        );
        if (text.Length > 0)
        {
            Records = Parse(text)
                ?? throw new CliException($"{shell.Name}: {path} is damaged, or from a newer version of cluster");
        }
    }

    /// <summary>Returns once the record is on disk. It replaces those of the same stacks.</summary>
    public Task SaveAsync(ImportRecord record, CancellationToken ct) => WriteAsync([.. Without(record), record], ct);

    public Task RemoveAsync(ImportRecord record, CancellationToken ct) => WriteAsync([.. Without(record)], ct);

    public void Dispose() => _writer?.Dispose();

    private static IReadOnlyList<ImportRecord>? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, JournalJson.Default.JournalFile) is { Format: Format } file
                ? file.Imports
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private IEnumerable<ImportRecord> Without(ImportRecord record) =>
        Records.Where(other => !other.Stacks.Intersect(record.Stacks).Any());

    private async Task WriteAsync(ImportRecord[] records, CancellationToken ct)
    {
        string text = JsonSerializer.Serialize(new JournalFile(Format, records), JournalJson.Default.JournalFile);
        await _writer!.WriteAsync($"{Encoding.UTF8.GetByteCount(text)}\n{text}", ct);
        await WaitUntilReadyAsync("cannot store the progress", ct);
        Records = records;
    }

    private async Task WaitUntilReadyAsync(string failure, CancellationToken ct)
    {
        if (!await _writer!.SkipPastAsync(Ready, ct))
        {
            ScriptResult result = new(await _writer.WaitAsync(ct), "", _writer.Errors);
            throw new CliException($"{shell.Name}: {failure}: {result.Reason}");
        }
    }
}
