# Services that choose their replica count themselves.
services:
  web:
    image: example/web
    x-cluster-routes: [example.org]
    deploy:
      x-cluster-scaling:
        replicas: 0..20
        targets: cpu=60%,requests=200
        schedule: ["0 8 * * 1-5=4", "0 20 * * *=0"]
        timezone: Europe/Berlin
        down_delay: 2m
        idle: 1h
  worker:
    image: example/worker
    deploy: {x-cluster-scaling: {replicas: 2..5, targets: cpu=150%}}
# gives app_web: image example/web; scaling 0..20(targets cpu=60%,requests=200, schedule '0 8 * * 1-5=4' '0 20 * * *=0', timeZone Europe/Berlin,
#    downDelay 2m0s, idleTime 1h0m0s); routes example.org
# gives app_worker: image example/worker; replicas 2; scaling 2..5(targets cpu=150%)
