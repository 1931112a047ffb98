version: '2.4'
services:
  jenkins:
    image: jenkins/jenkins:lts
    privileged: true
    user: root
    ports: [8080:8080, 50000:50000]
    volumes: [jenkins:/var/jenkins_home]
    mem_limit: 2g
    memswap_limit: 3g
    cpu_shares: 512
    cpu_quota: 150000
    cpuset: "0,1"
  docker:
    image: docker:dind
    privileged: true
    command: ["--storage-driver=overlay2"]
    environment: {DOCKER_TLS_CERTDIR: ""}
volumes: {jenkins: {}}
# gives app_docker: image docker:dind; args --storage-driver=overlay2; env DOCKER_TLS_CERTDIR=; privileges.hasAll
# gives app_jenkins: image jenkins/jenkins:lts; user root; mounts volume:app_jenkins:/var/jenkins_home; privileges.hasAll; resources.limits.nanoCpus
#    1500000000; resources.limits.memoryBytes 2147483648; resources.swapBytes 1073741824; resources.cgroup.cpus 0,1; ports *:8080->8080/tcp
#    *:50000->50000/tcp
# warns 11: services.jenkins.cpu_shares: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
