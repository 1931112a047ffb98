#!/bin/bash
# Ansible's modules of community.docker: the second run of a playbook changes nothing.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
mkdir image
printf 'FROM lab/web:1\nLABEL tried=yes\nENV OWN=1\nVOLUME /own\n' >image/Dockerfile
cat >play.yml <<'TEXT'
- hosts: localhost
  gather_facts: false
  collections: [community.docker]
  tasks:
    - docker_image: {name: by-ansible, source: build, build: {path: image}}
    - docker_image_build: {name: by-buildx, path: image}
    - docker_network: {name: own}
    - docker_volume: {name: data, labels: {a: b}}
    - docker_container:
        name: web
        image: by-ansible
        env: {A: "1"}
        labels: {a: b}
        hostname: web
        domainname: example.org
        volumes: ["data:/data:rw"]
        published_ports: ["8090:80", "127.0.0.1:8091:80"]
        networks: [{name: own, aliases: [shop]}]
        memory: 64M
        restart_policy: unless-stopped
        log_driver: json-file
        log_options: {max-size: 1m}
        healthcheck: {test: [CMD, "true"], interval: 1s}
        state: healthy
    - docker_container_copy_into:
        {container: web, content: hello, container_path: /hello, mode: "0644", mode_parse: modern}
    - docker_container_exec: {container: web, command: cat /hello}
      register: hello
      changed_when: false
      failed_when: hello.stdout != "hello"
    - docker_compose_v2:
        project_name: site
        definition: {services: {web: {image: "lab/web:1", ports: ["8093:80"], volumes: [/kept]}}}
        wait: true
    - docker_compose_v2_exec:
        {project_name: site, definition: {services: {web: {image: "lab/web:1"}}}, service: web, command: ls /kept}
      changed_when: false
    - docker_host_info: {containers: true, images: true, networks: true, volumes: true, disk_usage: true}
    - docker_swarm_info: {nodes: true, services: true, tasks: true}
    - docker_node: {hostname: w1, labels: {by: ansible}}
    - docker_secret: {name: key, data: hidden}
    - docker_config: {name: site, data: shown}
    - docker_network: {name: wide, driver: overlay}
    - docker_swarm_service:
        name: shop
        image: lab/web:1
        replicas: 2
        networks: [wide]
        secrets: [{secret_name: key}]
        configs: [{config_name: site, filename: /site}]
        publish: [{published_port: 8092, target_port: 80}]
TEXT
cat >clean.yml <<'TEXT'
- hosts: localhost
  gather_facts: false
  collections: [community.docker]
  tasks:
    - docker_swarm_service: {name: shop, state: absent}
    - docker_secret: {name: key, state: absent}
    - docker_config: {name: site, state: absent}
    - docker_network: {name: wide, state: absent}
    - docker_node: {hostname: w1, labels_state: replace}
    - docker_container: {name: web, state: absent, keep_volumes: false}
    - docker_compose_v2: {project_name: site, definition: {services: {web: {image: "lab/web:1"}}}, state: absent}
    - docker_prune: {containers: true, networks: true, volumes: true}
TEXT
play() {
    ansible-playbook --diff -e "ansible_python_interpreter=$(command -v python)" "$1" 2>&1 </dev/null | tee /dev/stderr
}
says 'changed=[1-9]' play play.yml
says 'changed=0 ' play play.yml
soon curl -sf http://127.0.0.1:8092/
play clean.yml
