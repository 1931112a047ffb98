"""Calls every control method, a watch and an error case with grpcio, over mutual TLS, from the files in proto/.

usage: control_client.py HOST:PORT CERTIFICATE KEY ROOT DESCRIPTORS; the last line is "ok N methods".
"""
import sys
import time

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory


def messages(pool):
    """The class of a message descriptor, in old and new versions of python3-protobuf."""
    if hasattr(message_factory, "GetMessageClass"):
        return message_factory.GetMessageClass
    return message_factory.MessageFactory(pool).GetPrototype


class Caller:
    def __init__(self, channel, descriptors):
        self.channel = channel
        self.pool = descriptor_pool.DescriptorPool()
        for file in descriptor_pb2.FileDescriptorSet.FromString(descriptors).file:
            self.pool.Add(file)
        self.message = messages(self.pool)
        self.called = set()

    def method(self, name):
        service, method = name.rsplit("/", 1)
        return self.pool.FindServiceByName(service).FindMethodByName(method)

    def call(self, name, /, pattern="unary_unary", **fields):
        method = self.method(name)
        self.called.add(method.name)
        stub = getattr(self.channel, pattern)(
            "/" + name,
            request_serializer=lambda request: request.SerializeToString(),
            response_deserializer=self.message(method.output_type).FromString,
        )
        return stub(self.message(method.input_type)(**fields), timeout=60)


def request_id(number):
    return str(number).rjust(25, "0")


def networks_files_and_stacks(c, control):
    network = c.call(control + "CreateNetwork", request_id=request_id(13), spec={"name": "inside"}).network
    assert c.call(control + "GetNetwork", network="inside").network.subnet == network.subnet
    assert network.id in [n.id for n in c.call(control + "ListNetworks").networks]
    c.call(control + "RemoveNetwork", request_id=request_id(14), network_id=network.id)

    secret = c.call(control + "CreateFile", request_id=request_id(15), spec={"kind": 1, "name": "key", "content": b"hidden"}).file
    assert not secret.content and not c.call(control + "GetFile", kind=1, file="key").file.content
    assert [f.id for f in c.call(control + "ListFiles", kind=1).files] == [secret.id]
    changed = c.call(
        control + "UpdateFile", request_id=request_id(41), kind=1, file_id=secret.id, version=secret.meta.version, content=b"other").file
    assert changed.earlier == 1 and [f.id for f in c.call(control + "ListFiles", kind=1).files] == [changed.id]
    secret = changed
    c.call(control + "RemoveFile", request_id=request_id(16), kind=1, file_id=secret.id)

    for number, kind, shown in ((60, "Secret", b""), (70, "Config", b"two")):
        field = kind.lower()
        spec = {"name": "key", "content": b"one"}
        made = getattr(c.call(control + "Create" + kind, request_id=request_id(number), spec=spec), field)
        assert [one.id for one in getattr(c.call(control + f"List{kind}s"), field + "s")] == [made.id]
        change = {field + "_id": made.id, "version": made.meta.version, "content": b"two"}
        made = getattr(c.call(control + "Update" + kind, request_id=request_id(number + 1), **change), field)
        assert getattr(c.call(control + "Get" + kind, **{field: "key"}), field).content == shown
        c.call(control + "Remove" + kind, request_id=request_id(number + 2), **{field + "_id": made.id})

    spec = {"name": "app", "networks": [{"name": "app_inside", "labels": {"com.docker.stack.namespace": "app"}}]}
    stack = c.call(control + "DeployStack", request_id=request_id(17), spec=spec).stack
    assert c.call(control + "GetStack", stack="app").stack.stack.id == stack.id
    assert len(c.call(control + "ListStacks").stacks) == 1
    spec["services"] = [{"name": "app_web", "container": {"image": "lab/web:1"}, "labels": {"com.docker.stack.namespace": "app"}}]
    c.call(control + "DeployStack", request_id=request_id(42), spec=spec)
    assert [r.number for r in c.call(control + "ListRevisions", object_id=stack.id).revisions] == [1, 2]
    changes = c.call(control + "RollbackStack", request_id=request_id(43), stack_id=stack.id).changes
    assert [change.name for change in changes] == ["app_web"], changes
    try:
        c.call(control + "RollbackStackData", stack_id=stack.id, step=1, owner=request_id(1))
        raise AssertionError("a stack without snapshots can be rolled back with its data")
    except grpc.RpcError as error:
        assert "no revision has data" in error.details(), error
    c.call(control + "RemoveStack", request_id=request_id(18), stack_id=stack.id)


def volumes(c, control, node):
    assert not c.call(control + "ListManagedVolumes").volumes
    assert not c.call(control + "RestartVolumeTasks", name="nothing", node=node.id).services
    try:
        c.call(control + "AdoptVolume", name="nothing", node="nowhere")
        raise AssertionError("there is no such node")
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.NOT_FOUND and "nowhere" in error.details(), error
    for method, fields in (("UpdateManagedVolume", {"copies": 2}), ("MoveManagedVolume", {"target_node": node.id}),
                           ("RemoveManagedVolume", {}), ("NoteVolumeRestore", {})):
        try:
            c.call(control + method, name="nothing", node=node.id, **fields)
            raise AssertionError("there is no such volume")
        except grpc.RpcError as error:
            assert error.code() == grpc.StatusCode.NOT_FOUND and "nothing" in error.details(), error


def main():
    address, certificate, key, root, descriptors = sys.argv[1:]
    read = lambda path: open(path, "rb").read()
    channel = grpc.secure_channel(
        address,
        grpc.ssl_channel_credentials(read(root), read(key), read(certificate)),
        [("grpc.ssl_target_name_override", "cluster-manager")],
    )
    c = Caller(channel, read(descriptors))
    control = "cluster.v1.Control/"

    cluster = c.call(control + "GetCluster").cluster
    assert len(cluster.id) == 25, cluster
    assert c.call(control + "GetJoinTokens").worker.startswith("SWMTKN-1-")

    cluster.spec.task_history_limit = 2
    cluster = c.call(control + "UpdateCluster", request_id=request_id(8), version=cluster.meta.version, spec=cluster.spec).cluster
    assert cluster.spec.task_history_limit == 2, cluster

    try:
        c.call(control + "GetUnlockKey")
        raise AssertionError("autolock is off")
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.FAILED_PRECONDITION, error
    cluster.spec.autolock = True
    c.call(control + "UpdateCluster", request_id=request_id(10), version=cluster.meta.version, spec=cluster.spec)
    unlock = c.call(control + "GetUnlockKey").unlock_key
    rotated = c.call(control + "RotateUnlockKey", request_id=request_id(11)).unlock_key
    assert unlock.startswith("SWMKEY-1-") and rotated.startswith("SWMKEY-1-") and unlock != rotated

    first = c.call(control + "GetSecretRecipients").recipients[0]
    second, previous = c.call(control + "RotateSecretRecipient", request_id=request_id(281)).recipients
    assert first == previous and second.startswith("age1") and second != first
    assert list(c.call(control + "RetireSecretRecipients", request_id=request_id(282)).recipients) == [second]

    before = c.call(control + "GetJoinTokens")
    after = c.call(control + "RotateJoinToken", request_id=request_id(9), role=1)
    assert after.worker != before.worker and after.manager == before.manager

    begun = c.call(control + "RotateRoot", request_id=request_id(30))
    authority = c.call(control + "DescribeAuthority")
    assert authority.next_root_certificate_der == begun.certificate_der and authority.nodes == 1 and authority.rotated == 0, authority

    nodes = c.call(control + "ListNodes").nodes
    assert len(nodes) == 1 and nodes[0].leader, nodes
    node = c.call(control + "GetNode", node="self").node
    assert c.call(control + "CheckNodeMembers", node="self").obstacle == ""
    node.spec.labels["disk"] = "ssd"
    updated = c.call(control + "UpdateNode", request_id=request_id(1), node_id=node.id, version=node.meta.version, spec=node.spec).node
    assert updated.spec.labels["disk"] == "ssd"

    watch = c.call("cluster.v1.Watch/Watch", pattern="unary_stream")
    start = next(watch).version
    spec = {"name": "web", "replicas": 2, "container": {"image": "lab/web:1"}}
    registry = {"name": "registry.example.org", "user": "a", "password": "b"}
    c.call(control + "SetRegistry", request_id=request_id(31), registry=registry, unchecked=True)
    assert [(r.name, r.user, r.password) for r in c.call(control + "ListRegistries").registries] == [("registry.example.org", "a", "")]
    c.call(control + "RemoveRegistry", request_id=request_id(32), name="registry.example.org")
    assert c.call(control + "ResolveImages", references=["lab/web:1"]).images[0].reference == "lab/web:1"
    service = c.call(control + "CreateService", request_id=request_id(2), spec=spec).service
    again = c.call(control + "CreateService", request_id=request_id(2), spec=spec).service
    assert service.id == again.id, "the same request must give the same service"
    seen = next(event for batch in watch for event in batch.events if event.HasField("service"))
    assert seen.service.id == service.id and service.meta.version > start
    watch.cancel()

    assert c.call(control + "GetService", service="web").counts.desired == 2
    assert [s.id for s in c.call(control + "ListServices").services] == [service.id]
    service = c.call(control + "GetService", service="web").service
    service.spec.replicas = 3
    c.call(control + "UpdateService", request_id=request_id(3), service_id=service.id, version=service.meta.version, spec=service.spec)
    # The answer is to the change of the service; what follows from it comes with the kernel's next pass.
    limit = time.monotonic() + 60
    while len(tasks := c.call(control + "ListTasks", service_id=service.id).tasks) != 3:
        assert time.monotonic() < limit, tasks
    assert c.call(control + "GetTask", task=tasks[0].id).template.container.image == "lab/web:1"
    service = c.call(control + "GetService", service="web").service
    fits = c.call(control + "ExplainPlacement", service="web").nodes
    # No agent runs here.
    assert [obstacle.filter for node in fits for obstacle in node.obstacles] == ["ready nodes"], fits
    assert not c.call(control + "ListVolumeClaims", service="web").claims
    assert not c.call(control + "DescribeTeamBackups", volume="data").stack
    assert not c.call(control + "Rebalance", request_id=request_id(13), dry_run=True).moves
    service = c.call(control + "RollbackService", request_id=request_id(12), service_id=service.id, version=service.meta.version).service
    assert service.spec.replicas == 2, service
    try:
        c.call(control + "SteerUpdate", request_id=request_id(130), service_id=service.id, action="UPDATE_ACTION_ABORT")
        assert False, "scaling is no update that could be aborted"
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.FAILED_PRECONDITION, error
    job = c.call(control + "CreateOneOffTask", request_id=request_id(280), service=service.id, args=["true"]).job
    assert job.spec.container.one_off.service_id == service.id, job
    c.call(control + "RemoveService", request_id=request_id(4), service_id=service.id)
    networks_files_and_stacks(c, control)
    volumes(c, control, node)

    try:
        c.call(control + "IssueUserCertificate", name="someone", role=1, csr_der=b"nonsense")
        raise AssertionError("that is no certificate request")
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.INVALID_ARGUMENT and "csr_der" in error.details(), error

    link = c.call("cluster.v1.Logins/CreateLoginLink", name="guest", rights={"role": 1})
    assert link.secret and link.options.ca_fingerprint.startswith("sha256:"), link.options
    assert [one.name for one in c.call("cluster.v1.Logins/GetLoginSettings").links] == ["guest"]
    c.call("cluster.v1.Logins/RemoveLoginLinks", name="guest")

    backup = b"".join(part.data for part in c.call(control + "CreateBackup", pattern="unary_stream"))
    assert backup.startswith(b"CLSTRSNP"), backup[:8]

    try:
        c.call(control + "RemoveNode", request_id=request_id(5), node_id=node.id)
        raise AssertionError("a manager must not be removed")
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.FAILED_PRECONDITION, error
    try:
        c.call(control + "GetService", service="nothing")
        raise AssertionError("there is no such service")
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.NOT_FOUND and "nothing" in error.details(), error

    every = {m.name for m in c.pool.FindServiceByName("cluster.v1.Control").methods}
    assert every <= c.called, every - c.called
    print("ok", len(c.called), "methods")


main()
