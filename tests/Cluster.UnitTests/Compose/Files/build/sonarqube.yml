version: "3"
services:
  sonarqube:
    image: sonarqube:community
    read_only: true
    depends_on:
      db:
        condition: service_healthy
    environment:
      SONAR_JDBC_URL: jdbc:postgresql://db:5432/sonar
    volumes:
      - sonarqube_data:/opt/sonarqube/data
      - sonarqube_temp:/opt/sonarqube/temp
    ports: ["9000:9000"]
    networks:
      - ${NETWORK_TYPE:-ipv4}
  db:
    image: postgres:15
    healthcheck: {test: ["CMD-SHELL", "pg_isready -d $${POSTGRES_DB} -U $${POSTGRES_USER}"], interval: 10s}
    hostname: postgresql
    networks:
      - ${NETWORK_TYPE:-ipv4}
volumes: {sonarqube_data: , sonarqube_temp: }
networks:
  ipv4:
    driver: bridge
    enable_ipv6: false
  dual:
    driver: bridge
    enable_ipv4: true
    enable_ipv6: true
    ipam:
      config:
        - subnet: "192.168.2.0/24"
          gateway: "192.168.2.1"
        - subnet: "2001:db8:2::/64"
          gateway: "2001:db8:2::1"
# shell NETWORK_TYPE=dual
# gives app_db: image postgres:15; hostname postgresql; healthCheck.test CMD-SHELL 'pg_isready -d ${POSTGRES_DB} -U ${POSTGRES_USER}';
#    healthCheck.interval 10s; networks app_dual
# gives app_sonarqube: image sonarqube:community; dependsOn app_db:healthy; env SONAR_JDBC_URL=jdbc:postgresql://db:5432/sonar; mounts
#    volume:app_sonarqube_data:/opt/sonarqube/data volume:app_sonarqube_temp:/opt/sonarqube/temp; readOnlyRoot; ports *:9000->9000/tcp; networks
#    app_dual
# gives network app_dual: subnet 192.168.2.0/24; isDualStack; ipv6Subnet 2001:db8:2::/64; gateway 192.168.2.1
# warns 26: networks.ipv4.driver: this has no effect: networks span all nodes
# warns 29: networks.dual.driver: this has no effect: networks span all nodes
# warns 37: networks.dual.ipam.config[1].gateway: this has no effect: IPv6 addresses are derived from the IPv4 addresses
