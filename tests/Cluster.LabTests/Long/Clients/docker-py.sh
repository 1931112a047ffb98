#!/bin/bash
# Docker's library for Python, after a logout has left an empty list of logins.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
echo '{"auths": {}}' >.docker/config.json
python - <<'TEXT'
import io
import docker

client = docker.from_env()
image, _ = client.images.build(fileobj=io.BytesIO(b"FROM small\nRUN echo built >/file"), tag="by-python")
assert client.containers.run(image.id, "cat /file", remove=True) == b"built\n"

network = client.networks.create("by-python")
web = client.containers.run("lab/web:1", detach=True, ports={"80/tcp": None}, network=network.name)
web.reload()
assert int(web.ports["80/tcp"][0]["HostPort"]) > 0
assert web.exec_run("sh -c 'echo out; echo err >&2; exit 4'", demux=True) == (4, (b"out\n", b"err\n"))
assert b"listens" in next(web.logs(stream=True, follow=True))
assert "%CPU" in web.top(ps_args="aux")["Titles"]
assert b"ready.cgi" in b"".join(web.export())
web.stop()
assert b"stopping" in web.attach(logs=True)
assert web.wait()["StatusCode"] == 0

service = client.services.create("lab/web:1", name="by-python")
service.scale(2)
service.reload()
assert service.attrs["Spec"]["Mode"]["Replicated"]["Replicas"] == 2
assert len(client.nodes.list()) == 3
TEXT
