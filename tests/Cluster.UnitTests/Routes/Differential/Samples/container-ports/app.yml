services:
  traefik:
    image: traefik:v3
    ports: ["80:80", "443:443"]
    command:
      - --providers.docker
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443
      - --entrypoints.websecure.http.tls=true
  image:
    image: web
    expose: [9000]
    labels: ["traefik.http.routers.image.rule=Host(`image.test`) && PathRegexp(`^/(a|b//c)`)"]
  exposed:
    image: web
    expose: [3000]
    labels: ["traefik.http.routers.exposed.rule=Host(`exposed.test`)"]
  published:
    image: web
    ports: ["9001:9001", "5001:5000"]
    labels: ["traefik.http.routers.published.rule=Host(`192.0.2.5`)"]
