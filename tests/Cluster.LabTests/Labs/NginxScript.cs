namespace Cluster.LabTests.Labs;

/// <summary>Builds shell scripts for the image lab/nginx:1.</summary>
internal static class NginxScript
{
    /// <param name="http">The content of the http block. The shell expands it, so nginx's variables are <c>\$name</c>.</param>
    /// <param name="before">Commands to run before nginx.</param>
    public static string Of(string http, string before = "") =>
        $$"""
            busybox cat >/tmp/nginx.conf <<END
            daemon off; pid /tmp/pid; error_log /dev/stderr; events { }
            http {
                access_log off;
                client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c;
                uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
                {{http}}
            }
            END
            {{before}}
            exec /usr/sbin/nginx -c /tmp/nginx.conf
            """;
}
