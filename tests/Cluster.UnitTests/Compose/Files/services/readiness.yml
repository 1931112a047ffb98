# Checks that the node makes, and checks that only withdraw traffic.
services:
  api:
    image: example/api
    healthcheck: {x-cluster-tcp: 8080}
    x-cluster-readiness: {http: 8080/ready}
  web:
    image: example/web
    healthcheck: {x-cluster-http: /healthz}
# gives app_api: image example/api; healthCheck.test TCP 8080; readiness.test HTTP 8080/ready
# gives app_web: image example/web; healthCheck.test HTTP /healthz
