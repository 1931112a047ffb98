#!/bin/bash
# act runs a workflow of GitHub in containers: with files, a service, and an action that it builds.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
mkdir -p project/.github/workflows project/greet && cd project
git init -q
echo content >file
printf 'FROM small\nENTRYPOINT ["echo", "the action greets"]\n' >greet/Dockerfile
printf 'name: greet\nruns: {using: docker, image: Dockerfile, args: [you]}\n' >greet/action.yml
cat >.github/workflows/test.yml <<'TEXT'
on: push
jobs:
  test:
    runs-on: ubuntu-latest
    defaults: {run: {shell: sh}}
    services:
      web: {image: "lab/web:1", ports: ["8095:80"]}
    steps:
      - uses: actions/checkout@v4
      - run: echo "word=$(cat file)" >>"$GITHUB_OUTPUT"
        id: first
      - run: until wget -qO- http://127.0.0.1:8095/cgi-bin/ready.cgi; do sleep 1; done
      - run: echo "got ${{ steps.first.outputs.word }}"
      - uses: ./greet
TEXT
ACT_DISABLE_VERSION_CHECK=1 act -P ubuntu-latest=small --pull=false --no-cache-server \
    --container-daemon-socket "$DOCKER_HOST" 2>&1 </dev/null | tee log
for line in '| ready' '| got content' '| the action greets you' 'Job succeeded'; do grep -F "$line" log; done
