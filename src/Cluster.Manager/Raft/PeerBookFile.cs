using System.Globalization;
using System.Text;
using Cluster.Raft;
using Cluster.Rpc;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Raft;

/// <summary>
/// The file <c>peers</c> next to the log: a header line with its format and owner, then one line per member. It is only
/// a hint. A read or write failure is logged, and only delays a restarted group until a member calls.
/// </summary>
internal sealed partial class PeerBookFile(string directory, PeerOptions options, ILogger<PeerBookFile> logger)
{
    private const string Magic = "cluster-peers";
    private const int Version = 1;

    // The file is a few lines long; anything longer is not this file.
    private const int MaxBytes = 64 << 10;
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path = Path.Combine(directory, "peers");

    private string FirstLine =>
        string.Create(CultureInfo.InvariantCulture, $"{Magic} {Version} {options.ClusterId} {options.Incarnation} {options.Self}");

    public IReadOnlyList<KeyValuePair<MemberId, string>> Load()
    {
        try
        {
            if (!File.Exists(_path)) return [];
            if (new FileInfo(_path).Length > MaxBytes) throw new InvalidDataException($"it is longer than {MaxBytes} bytes");
            string[] lines = File.ReadAllLines(_path);
            if (lines.Length == 0 || lines[0] != FirstLine)
                throw new InvalidDataException($"it begins with '{lines.FirstOrDefault()}', not with '{FirstLine}'");
            return [.. lines.Skip(1).Select(Parse)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or OverflowException or InvalidDataException)
        {
            LogUnreadable(logger, _path, e.Message);
            return [];
        }
    }

    public void Save(IReadOnlyList<KeyValuePair<MemberId, string>> members)
    {
        string unfinished = _path + ".tmp";
        try
        {
            StringBuilder text = new(FirstLine + "\n");
            foreach ((MemberId member, string address) in members) text.Append(CultureInfo.InvariantCulture, $"{member} {address}\n");
            using (FileStream file = new(
                unfinished, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = OnlyOwner }))
            {
                file.Write(Encoding.UTF8.GetBytes(text.ToString()));
                file.Flush(flushToDisk: true);
            }

            File.Move(unfinished, _path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogUnwritable(logger, _path, e.Message);
        }
    }

    private static KeyValuePair<MemberId, string> Parse(string line)
    {
        int space = line.IndexOf(' ', StringComparison.Ordinal);
        if (space < 0) throw new FormatException($"'{line}' is not a member id and address");
        MemberId member = new(ulong.Parse(line.AsSpan(0, space), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
        return new(member, RpcAddress.Parse(line[(space + 1)..]).ToString());
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The list of managers in {Path} is not used: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string path, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The list of managers could not be written to {Path}: {Reason}")]
    private static partial void LogUnwritable(ILogger logger, string path, string reason);
}
