#!/bin/bash
# Libraries for Node.js. Ryuk, the cleaner of testcontainers, is switched off: the lab cannot get its image.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
export NODE_PATH=$CLUSTER_TEST_CLIENT_MODULES TESTCONTAINERS_RYUK_DISABLED=true
node "$scripts/node/dockerode.js"
node "$scripts/node/testcontainers.js"
