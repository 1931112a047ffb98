# A page on port 8080 of every node: which container answers, who asks, and how often that was, as a second service counts it.
# The two find each other by name, and share a secret, which is made before:
#
#   head -c 24 /dev/urandom | base64 | cluster secret create counter_token -
#   cluster stack deploy -c hello.yml hello
services:
  web:
    image: lab/web:1
    environment:
      COUNTER: counter
    ports:
      - "8080:80"
    networks: [inside]
    secrets: [counter_token]
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1/cgi-bin/ready.cgi"]
      interval: 10s
      timeout: 5s
      start_period: 5m
      start_interval: 2s
    depends_on: [counter]
    deploy:
      replicas: 3
      update_config:
        order: start-first

  counter:
    image: lab/web:1
    networks: [inside]
    secrets: [counter_token]
    volumes:
      - counts:/data

networks:
  inside:

volumes:
  counts:

secrets:
  counter_token:
    external: true
