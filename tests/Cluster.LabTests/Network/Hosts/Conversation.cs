using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>Says <see cref="LanCapture.Marker"/> to a server again and again, in datagrams, and notes what is not answered, however late.</summary>
internal sealed class Conversation : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5), Timeout = TimeSpan.FromSeconds(40);

    private readonly CancellationTokenSource _ending = new();
    private readonly Socket _socket;
    private readonly Task _talking;
    private volatile int _answered, _lost;

    private Conversation(Socket socket)
    {
        _socket = socket;
        _talking = TalkAsync();
    }

    public int Lost => _lost;

    public static async Task<Conversation> BeginAsync(SafeFileHandle place, IPAddress server, int port = TestCluster.TargetPort)
    {
        Socket socket = await Sockets.OpenAsync(place, SocketType.Dgram, server);
        await socket.ConnectAsync(new IPEndPoint(server, port));
        return new Conversation(socket);
    }

    /// <summary>Until some more questions have been answered.</summary>
    public async Task GoOnAsync()
    {
        const int enough = 20;
        using CancellationTokenSource timeout = new(3 * Timeout, TimeProvider.System);
        for (int before = _answered; _answered < before + enough;) await Task.Delay(Pause, TimeProvider.System, timeout.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _talking;
        _socket.Dispose();
        _ending.Dispose();
    }

    private async Task TalkAsync()
    {
        byte[] question = Encoding.UTF8.GetBytes(LanCapture.Marker), answer = new byte[200];
        while (!_ending.IsCancellationRequested)
        {
            using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
            timeout.CancelAfter(Timeout);
            try
            {
                await _socket.SendAsync(question, timeout.Token);
                await _socket.ReceiveAsync(answer, timeout.Token);
                _answered++;
                await Task.Delay(Pause, TimeProvider.System, _ending.Token);
            }
            catch (Exception e) when (e is OperationCanceledException or SocketException)
            {
                if (!_ending.IsCancellationRequested) _lost++;
            }
        }
    }
}
