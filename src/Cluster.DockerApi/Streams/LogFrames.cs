using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Cluster.Api.V1;

namespace Cluster.DockerApi.Streams;

/// <summary>
/// Frames log lines as Docker does. Except for terminals, each line follows an eight-byte header with its stream and
/// length. Requested metadata accompanies the text, separated by spaces. As in Docker, a long line is sent in parts;
/// but if details are requested each part is a line of its own, because clients expect the service's details in every
/// frame.
/// </summary>
internal sealed class LogFrames(string serviceId, bool isTty, bool withTimes, bool withDetails)
{
    private const int HeaderBytes = 8;
    /// <summary>The stream numbers.</summary>
    public const byte Output = 1, Errors = 2;

    private const byte Failure = 3;

    private readonly HashSet<(string, LogStream)> _begun = [];

    public byte[] Of(LogLine line)
    {
        StringBuilder prefix = new();
        bool isBegun = _begun.Remove((line.TaskId, line.Stream));
        bool goesOn = line.GoesOn && !withDetails;
        if (goesOn) _begun.Add((line.TaskId, line.Stream));
        if (withTimes && !isBegun)
            prefix.Append(new DateTime(line.AtTicks, DateTimeKind.Utc).ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'00Z '", CultureInfo.InvariantCulture));
        if (withDetails)
        {
            string[] ids = serviceId.Length == 0
                ? []
                : [$"com.docker.swarm.node.id={line.NodeId}", $"com.docker.swarm.service.id={serviceId}", $"com.docker.swarm.task.id={line.TaskId}"];
            IEnumerable<string> own = line.Details.Split(',', StringSplitOptions.RemoveEmptyEntries);
            prefix.AppendJoin(',', ids.Concat(own).Order(StringComparer.Ordinal)).Append(' ');
        }

        byte[] before = Encoding.UTF8.GetBytes(prefix.ToString());

        // In the log of a service, the next line may be another task's.
        bool staysOpen = line.Unterminated && serviceId.Length == 0;
        ReadOnlySpan<byte> end = goesOn || staysOpen || (line.Data.Length > 0 && line.Data[^1] == (byte)'\n') ? [] : "\n"u8;
        return FrameOrRaw(line.Stream == LogStream.Stderr ? Errors : Output, [.. before, .. line.Data.Span, .. end]);
    }

    /// <summary>Frames an error that says which logs are missing, and why.</summary>
    public byte[] OfError(string text) => FrameOrRaw(Failure, Encoding.UTF8.GetBytes(text + "\n"));

    public static byte[] Frame(byte stream, ReadOnlySpan<byte> content)
    {
        byte[] frame = new byte[HeaderBytes + content.Length];
        frame[0] = stream;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(4), content.Length);
        content.CopyTo(frame.AsSpan(HeaderBytes));
        return frame;
    }

    private byte[] FrameOrRaw(byte stream, byte[] content) => isTty ? content : Frame(stream, content);
}
