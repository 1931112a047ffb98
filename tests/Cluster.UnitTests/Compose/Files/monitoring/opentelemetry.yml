name: telemetry
services:
  collector:
    image: otel/opentelemetry-collector-contrib:0.108.0
    command: ["--config=/etc/otel.yaml"]
    configs: [otel.yaml]
    ports:
      - {name: grpc, target: 4317, published: "4317", app_protocol: grpc, host_ip: 0.0.0.0}
      - {name: http, target: 4318, published: "4318", app_protocol: http}
  jaeger:
    image: jaegertracing/all-in-one
    ports: ["16686:16686"]
    environment: {COLLECTOR_OTLP_ENABLED: true}
configs:
  otel.yaml:
    content: |
      exporters: {otlp: {endpoint: "jaeger:4317", tls: {insecure: true}}}
# gives app_collector: image otel/opentelemetry-collector-contrib:0.108.0; args --config=/etc/otel.yaml; secrets app_otel.yaml:otel.yaml; ports
#    *:4317->4317/tcp *:4318->4318/tcp
# gives app_jaeger: image jaegertracing/all-in-one; env COLLECTOR_OTLP_ENABLED=true; ports *:16686->16686/tcp
# gives config app_otel.yaml: content 'exporters: {otlp: {endpoint: "jaeger:4317", tls: {insecure: true}}}\n'
# warns 8: services.collector.ports[0].name: this has no effect: ports have numbers only
# warns 8: services.collector.ports[0].app_protocol: this has no effect: connections are forwarded unchanged
# warns 9: services.collector.ports[1].name: this has no effect: ports have numbers only
# warns 9: services.collector.ports[1].app_protocol: this has no effect: connections are forwarded unchanged
