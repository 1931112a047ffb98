x-logging: &logging
  logging: {driver: json-file, options: {max-size: 50m}}
x-elastic: &elastic
  networks: [elk]
  deploy: &deploy {restart_policy: {condition: on-failure}}
services:
  elasticsearch:
    <<: [*logging, *elastic]
    image: elasticsearch:8.15.0
    environment: {discovery.type: single-node, ELASTIC_PASSWORD: "${ELASTIC_PASSWORD:-changeme}"}
    volumes: [{type: volume, source: elasticsearch, target: /usr/share/elasticsearch/data}]
  logstash:
    <<: [*logging, *elastic]
    image: logstash:8.15.0
    configs: [{source: pipeline, target: /usr/share/logstash/pipeline/logstash.conf}]
    ports: ["5044:5044", "50000:50000/tcp", "50000:50000/udp"]
    environment: {LS_JAVA_OPTS: -Xms256m -Xmx256m}
  kibana:
    <<: [*logging, *elastic]
    image: kibana:8.15.0
    ports: ["5601:5601"]
  filebeat:
    <<: *logging
    image: elastic/filebeat:8.15.0
    command: ["filebeat", "-e", "--strict.perms=false"]
    user: root
    networks: [elk]
    volumes:
      - /var/lib/docker/containers:/var/lib/docker/containers:ro
    deploy:
      <<: *deploy
      mode: global
networks: {elk: }
volumes: {elasticsearch: }
configs:
  pipeline:
    content: |
      input { beats { port => 5044 } }
      output { elasticsearch { hosts => "elasticsearch:9200" } }
# gives app_elasticsearch: image elasticsearch:8.15.0; env ELASTIC_PASSWORD=changeme discovery.type=single-node; mounts
#    volume:app_elasticsearch:/usr/share/elasticsearch/data; restart.condition onfailure; logDriver json-file max-size=50m; networks app_elk
# gives app_filebeat: image elastic/filebeat:8.15.0; mode global; args filebeat -e --strict.perms=false; user root; mounts
#    bind:/var/lib/docker/containers:/var/lib/docker/containers(readOnly, createsSource); restart.condition onfailure; logDriver json-file
#    max-size=50m; networks app_elk
# gives app_kibana: image kibana:8.15.0; restart.condition onfailure; ports *:5601->5601/tcp; logDriver json-file max-size=50m; networks app_elk
# gives app_logstash: image logstash:8.15.0; env 'LS_JAVA_OPTS=-Xms256m -Xmx256m'; secrets app_pipeline:/usr/share/logstash/pipeline/logstash.conf;
#    restart.condition onfailure; ports *:5044->5044/tcp *:50000->50000/tcp *:50000->50000/udp; logDriver json-file max-size=50m; networks app_elk
# gives network app_elk
# gives config app_pipeline: content 'input { beats { port => 5044 } }\noutput { elasticsearch { hosts => "elasticsearch:9200" } }\n'
# warns 29: services.filebeat.volumes[0]: containers store nothing there: the logging drivers syslog and journald forward logs, and cluster volume ls
#    shows volumes
