using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.DockerApi.Streams;

/// <summary>Serves a logs request: reads which lines the client wants, and sends them.</summary>
internal sealed class LogAnswer
{
    private readonly ApiCall _call;
    private readonly bool _output, _errors;

    public LogAnswer(ApiCall call)
    {
        (_call, _output, _errors) = (call, call.Flag("stdout"), call.Flag("stderr"));
        if (!_output && !_errors) throw ApiException.Invalid("Bad parameters: you must choose at least one stream (stdout=1, stderr=1)");
        (Since, Until) = (call.Time("since"), call.Time("until"));
        // As in Docker, all that is no number of lines means all lines.
        Tail = long.TryParse(
            call.Query("tail"), NumberStyles.None, CultureInfo.InvariantCulture, out long lines) ? lines : -1;
    }

    public bool Follow => _call.Flag("follow");

    public ClusterTime Since { get; }

    public ClusterTime Until { get; }

    /// <summary>The number of lines from the end. Negative means all.</summary>
    public long Tail { get; }

    /// <summary>Older clients know only the raw stream type.</summary>
    public static string TypeOf(bool isTty, ApiVersion version) =>
        isTty || version.Minor < 42 ? "application/vnd.docker.raw-stream" : "application/vnd.docker.multiplexed-stream";

    /// <param name="logs">The requested logs.</param>
    /// <param name="serviceId">The containers' service. Empty for a standalone container.</param>
    /// <param name="isTty">Whether the containers have terminals.</param>
    public async Task SendAsync(AsyncServerStreamingCall<LogBatch> logs, string serviceId, bool isTty)
    {
        await logs.ResponseHeadersAsync;
        Stream body = await _call.BeginStreamAsync(TypeOf(isTty, _call.Version));
        LogFrames frames = new(serviceId, isTty, _call.Flag("timestamps"), _call.Flag("details"));
        List<string> missing = [];
        while (await logs.ResponseStream.MoveNext(_call.Ct))
        {
            LogBatch batch = logs.ResponseStream.Current;
            foreach (LogLine line in batch.Lines)
                if (line.Stream == LogStream.Stderr ? _errors : _output) await body.WriteAsync(frames.Of(line), _call.Ct);
            await body.FlushAsync(_call.Ct);
            missing.AddRange(batch.Notes);
        }

        // Clients stop reading at an error.
        if (missing.Count > 0) await body.WriteAsync(frames.OfError(string.Join("; ", missing)), _call.Ct);
    }
}
