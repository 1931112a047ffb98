#!/bin/bash
# Builds with buildx and no variables, in the ways of well-known projects: caches, secrets, and files as results.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
small_image small
mkdir -p project/src shared && cd project
echo source >src/main
echo shared >../shared/notice
echo s3cret >../token
printf 'out*\n' >.dockerignore
cat >Dockerfile <<'TEXT'
# syntax=docker/dockerfile:1
ARG BASE=small
FROM --platform=$BUILDPLATFORM $BASE AS build
WORKDIR /src
ARG TARGETOS
RUN --mount=type=bind,source=src --mount=type=cache,target=/cache --mount=type=secret,id=token,required <<EOF
set -e
test "$(cat /run/secrets/token)" = s3cret
echo -n x >>/cache/runs
mkdir -p /out/bin /out/empty
echo $(cat main) $TARGETOS $(cat /cache/runs) >/out/bin/app
chmod 750 /out/bin/app
ln -s bin/app /out/bin.link
head -c 9000000 /dev/zero >/out/large
for i in $(seq 500); do : >/out/bin/$i; done
EOF

FROM scratch AS binary-linux
COPY --link --from=build /out/ /
FROM binary-$TARGETOS AS binary

FROM $BASE AS image
WORKDIR /work
RUN --mount=from=binary cp bin/app /app
COPY --from=shared notice /
CMD ["cat", "/app", "/notice"]
TEXT
cat >docker-bake.hcl <<'TEXT'
group "default" { targets = ["binary", "image"] }
target "_common" {
  secret = ["id=token,src=../token"]
  contexts = { shared = "../shared" }
}
target "binary" {
  inherits = ["_common"]
  target = "binary"
  output = ["./out-baked"]
}
target "image" {
  inherits = ["_common"]
  tags = ["baked"]
}
TEXT
cat >compose.yaml <<'TEXT'
services:
  app:
    build: {context: ., secrets: [token], additional_contexts: {shared: ../shared}}
  job:
    build:
      dockerfile_inline: "FROM app\nRUN grep mirror /etc/hosts >/found\nCMD cat /app /found; exec sleep 1000"
      additional_contexts: {app: "service:app"}
      extra_hosts: ["mirror=192.0.2.9"]
    init: true
secrets:
  token: {file: ../token}
TEXT
given=(--secret id=token,src=../token --build-context shared=../shared)
bake=(docker buildx bake)
# Newer versions need permission to read outside the project, and older ones do not know the flag.
if says '--allow ' "${bake[@]}" --help; then bake+=(--allow=fs.read=..); fi

fails 'secret token' docker build --build-context shared=../shared .
docker build "${given[@]}" -t built .
is $'source linux x\nshared' docker run --rm built
says CACHED docker build "${given[@]}" -t built .
is '' bash -c 'docker save built | grep -a "s3cre[t]$" | grep -av "test "; true'

# A changed file repeats the step, which finds its cache.
echo changed >src/main
"${bake[@]}"
is $'changed linux xx\nshared' docker run --rm baked
is 'changed linux xx' cat out-baked/bin.link
is '750 9000000 501' bash -c 'cd out-baked; echo $(stat -c %a bin/app) $(stat -c %s large) $(ls bin | wc -l)'
test -d out-baked/empty
"${bake[@]}" binary
docker build "${given[@]}" --target binary -o type=tar,dest=out.tar .
is 'changed linux xx' tar xOf out.tar bin/app
docker build -o out-nothing - <<<'FROM scratch'
is '' ls out-nothing

start_registry
docker build "${given[@]}" --push -t 127.0.0.1:5000/built:1 .
docker rmi 127.0.0.1:5000/built:1
is $'changed linux xx\nshared' docker run --rm 127.0.0.1:5000/built:1

# The product's own commands build the same.
echo own >src/main
cluster image build "${given[@]}" -t own .
is $'own linux xxx\nshared' cluster run --rm own
cluster stack deploy --build -d -c compose.yaml own
soon says 'own linux xxx' cluster service logs own_job
cluster stack rm own
