version: '3.6'
services:
  gitlab:
    image: gitlab/gitlab-ee:latest
    ports: ["22:22", "80:80", "443:443"]
    volumes: [$GITLAB_HOME/data:/var/opt/gitlab, $GITLAB_HOME/logs:/var/log/gitlab]
    shm_size: '256m'
    environment:
      GITLAB_OMNIBUS_CONFIG: "from_file('/omnibus_config.rb')"
    configs: [{source: gitlab, target: /omnibus_config.rb}]
    secrets: [gitlab_root_password]
  gitlab-runner:
    image: gitlab/gitlab-runner:alpine
    deploy: {mode: replicated, replicas: 4}
configs:
  gitlab: {file: ./gitlab.rb}
secrets:
  gitlab_root_password: {file: ./root_password.txt}
# shell GITLAB_HOME=/srv/gitlab
# gives app_gitlab: image gitlab/gitlab-ee:latest; env GITLAB_OMNIBUS_CONFIG=from_file('/omnibus_config.rb'); mounts tmpfs::/dev/shm(tmpfsSizeBytes
#    268435456) bind:/srv/gitlab/logs:/var/log/gitlab(createsSource) bind:/srv/gitlab/data:/var/opt/gitlab(createsSource); secrets
#    app_gitlab_root_password:gitlab_root_password app_gitlab:/omnibus_config.rb; ports *:22->22/tcp *:80->80/tcp *:443->443/tcp
# gives app_gitlab-runner: image gitlab/gitlab-runner:alpine; replicas 4
# gives secret app_gitlab_root_password: content 'hush\n'
# gives config app_gitlab: content 'external_url 'https://gitlab.example.org/'\n'
