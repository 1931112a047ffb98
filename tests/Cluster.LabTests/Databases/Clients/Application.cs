namespace Cluster.LabTests.Databases.Clients;

/// <summary>An example of deploy/stacks that stores data, and what its client needs.</summary>
/// <param name="Stack">Its name for <c>deploy/lab stack</c>, which is also that of its client in scripts/.</param>
/// <param name="ClientImage">The image that runs the client.</param>
/// <param name="ClientImageStack">The example whose images include that one.</param>
/// <param name="PasswordSecret">The secret with the client's password.</param>
internal sealed record Application(string Stack, string ClientImage, string ClientImageStack, string PasswordSecret)
{
    private const string Python = "lab/python:3";

    public static readonly Application Postgres = new("postgres", "lab/patroni:3", "postgres", "postgres_password");
    public static readonly Application Redis = new("redis", Python, "voting", "redis_password");
    public static readonly Application RabbitMq = new("rabbitmq", Python, "voting", "rabbitmq_password");

    /// <summary>Its volumes are replicated asynchronously, so a failover loses the last writes.</summary>
    public static readonly Application WordPress = new("wordpress", Python, "voting", "wordpress_db_password");

    public static readonly IReadOnlyList<Application> All = [Postgres, Redis, RabbitMq, WordPress];
}
