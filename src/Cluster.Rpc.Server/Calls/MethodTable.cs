using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Cluster.Rpc.Server.Calls;

/// <summary>
/// The methods of a server, by their paths. gRPC makes the handler of each at its first call: a native program builds
/// the generic types for it at run time, which for all methods took 0.4 s of a daemon's start. Thread-safe.
/// </summary>
internal sealed class MethodTable : ServiceBinderBase
{
    private readonly Dictionary<string, ServedMethod> _methods = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _services = new(StringComparer.OrdinalIgnoreCase);
    private readonly IServiceProvider _provider;
    private readonly Lock _mapping = new();

    public MethodTable(IEnumerable<ServerServiceDefinition> services, IServiceProvider provider)
    {
        _provider = provider;
        foreach (ServerServiceDefinition service in services) service.BindService(this);
    }

    public ServedMethod? Find(HttpRequest request) =>
        HttpMethods.IsPost(request.Method) ? _methods.GetValueOrDefault(request.Path.Value ?? "") : null;

    public bool HasServiceOf(HttpRequest request) => request.Path.Value?.Split('/') is [_, var service, _] && _services.Contains(service);

    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        Add(method, service => service.AddMethod(method, handler!));

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, service => service.AddMethod(method, handler!));

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, service => service.AddMethod(method, handler!));

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, service => service.AddMethod(method, handler!));

    private void Add(IMethod method, Func<ServerServiceDefinition.Builder, ServerServiceDefinition.Builder> define)
    {
        _methods.Add(method.FullName, new ServedMethod(method, new(() => Map(define(ServerServiceDefinition.CreateBuilder()).Build()))));
        _services.Add(method.ServiceName);
    }

    /// <summary>Returns gRPC's handler for the one method of a service.</summary>
    private RequestDelegate Map(ServerServiceDefinition service)
    {
        Routes routes = new(_provider);
        lock (_mapping) routes.MapGrpcService(service);
        return routes.DataSources.SelectMany(static source => source.Endpoints)
            .First(static endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is not null).RequestDelegate!;
    }

    private sealed class Routes(IServiceProvider provider) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => provider;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(provider);
    }
}

internal sealed class ServedMethod(IMethod method, Lazy<RequestDelegate> handler)
{
    public IMethod Method => method;

    public RequestDelegate Answer { get; } = http => handler.Value(http);
}
