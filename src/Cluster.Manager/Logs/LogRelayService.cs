using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Grpc.Core;

namespace Cluster.Manager.Logs;

/// <summary>Receives log lines from agents for the subscription that they were asked to serve.</summary>
internal sealed class LogRelayService(LogBroker broker, Authorizer authorizer) : LogRelay.LogRelayBase
{
    public override async Task<LogPublicationResult> Publish(IAsyncStreamReader<LogPublication> requestStream, ServerCallContext context)
    {
        if (authorizer.CallerOf(context).NodeId is not { } publisher)
            throw new RpcException(new Status(StatusCode.Unauthenticated, "only a node publishes logs"));

        LogSubscription? subscription = null;
        try
        {
            while (await requestStream.MoveNext(context.CancellationToken))
            {
                LogPublication publication = requestStream.Current;
                subscription ??= broker.Claim(publication.SubscriptionId, publisher);

                // The reader has gone or already has a publisher, so the agent may stop.
                if (subscription is null || subscription.Publications.Reader.Completion.IsCompleted) return new LogPublicationResult();
                await subscription.PublishAsync(publication, context.CancellationToken);
            }

            subscription?.End();
            return new LogPublicationResult();
        }
        catch (System.Threading.Channels.ChannelClosedException)
        {
            return new LogPublicationResult();
        }
        catch (Exception) when (subscription?.Publications.Reader.Completion.IsCompleted == true)
        {
            return new LogPublicationResult(); // its reader has all, and the agent was told so before it had ended the call
        }
        catch (Exception e) when (e is not RpcException)
        {
            subscription?.BreakOff();
            throw;
        }
    }
}
