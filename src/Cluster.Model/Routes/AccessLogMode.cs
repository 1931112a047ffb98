namespace Cluster.Model.Routes;

/// <summary>What the proxies write to the access log. The numbers are those of the API.</summary>
public enum AccessLogMode
{
    On,
    Errors,
    Off,
}
