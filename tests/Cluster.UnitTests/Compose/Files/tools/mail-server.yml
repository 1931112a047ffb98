services:
  mailserver:
    image: ghcr.io/docker-mailserver/docker-mailserver:latest
    hostname: mail
    domainname: example.org
    env_file: [{path: mailserver.env, required: false}]
    ports:
      - "25:25"    # SMTP
      - "143:143"
      - "465:465"
      - "587:587"
    volumes:
      - ./docker-data/dms/mail-data/:/var/mail/
      - ./docker-data/dms/config/:/tmp/docker-mailserver/
    restart: always
    stop_grace_period: 1m
    healthcheck:
      test: "nc -z localhost 25 || exit 1"
      timeout: 3s
      retries: 2
# gives app_mailserver: image ghcr.io/docker-mailserver/docker-mailserver:latest; hostname mail.example.org; mounts
#    bind:/srv/tools/docker-data/dms/config/:/tmp/docker-mailserver/(createsSource)
#    bind:/srv/tools/docker-data/dms/mail-data/:/var/mail/(createsSource); stopGracePeriod 1m0s; healthCheck.test CMD-SHELL 'nc -z localhost 25 ||
#    exit 1'; healthCheck.timeout 3s; healthCheck.retries 2; ports *:25->25/tcp *:143->143/tcp *:465->465/tcp *:587->587/tcp
# warns 13: services.mailserver.volumes[0]: /srv/tools/docker-data/dms/mail-data/ is a separate path on each node, created if missing: its local
#    content is not copied
# warns 14: services.mailserver.volumes[1]: /srv/tools/docker-data/dms/config/ is a separate path on each node, created if missing: its local content
#    is not copied
