services:
  web:
    image: example/web
    ports: ["8080:80"]
    environment: [A=1, B=2]
    volumes: ["./src:/src"]
    labels: {tier: dev}
    networks: [front]
    dns: 192.0.2.1
networks: {front: }
# over compose.staging.yml compose.secrets.yml
# gives app_web: image example/web:staging; env A=1 B=3 C=4; mounts volume:app_src:/src; dns.servers 192.0.2.1 192.0.2.2; secrets token:token; ports
#    *:8080->80/tcp *:8443->443/tcp; networks app_back(aliases staging) app_front
# gives network app_back: isInternal
# gives network app_front
