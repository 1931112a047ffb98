# What nobody has built yet cannot be run.
services:
  vote:
    build:
      context: ./vote
      target: dev
    ports: ["5000:80"]
  worker:
    build: ./worker
    depends_on: [vote]
# gives app_vote: image app-vote; ports *:5000->80/tcp
# gives app_worker: image app-worker; dependsOn app_vote:started
