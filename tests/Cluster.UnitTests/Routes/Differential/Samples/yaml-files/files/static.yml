entryPoints:
  plain:
    address: ":8000"
    http:
      redirections:
        entryPoint: { to: ":443", scheme: https }
  public:
    address: ":8443"
    asDefault: true
    forwardedHeaders:
      trustedIPs: [192.0.2.0/24]
    http:
      tls: {}
      middlewares: [hardened@file]
providers:
  swarm:
    exposedByDefault: false
    constraints: Label(`zone`, `public`)
  file:
    directory: /dynamic
