using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Canaries;

/// <summary>A site whose responses show which version of a service has sent them.</summary>
internal static class VersionedSite
{
    /// <summary>
    /// A shell script for the image lab/nginx:1. Port 80 responds with the task's name and $VERSION, and fails 10% of
    /// the requests if $FAILS is set. Port 81 accepts a WebSocket upgrade, and then echoes.
    /// </summary>
    public static readonly string Script = NginxScript.Of(
        """
        split_clients \$request_id \$fails { 10% "$FAILS"; * ""; }
        server { listen 80; if (\$fails) { return 500 "\$hostname $VERSION"; } return 200 "\$hostname $VERSION"; }
        """,
        before: """
        printf '%s\n' 'while read -r line && [ ${#line} -gt 1 ]; do :; done' \
            'printf "HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nTask: $HOSTNAME\r\n\r\n"' \
            'exec busybox cat' >/tmp/echo
        HOSTNAME=$(busybox hostname) busybox nc -ll -p 81 -e sh /tmp/echo &
        """
    );
}
