http:
  middlewares:
    hardened:
      headers:
        stsSeconds: 600
        stsIncludeSubdomains: true
        contentTypeNosniff: true
        referrerPolicy: same-origin
    staff:
      chain:
        middlewares: [sso, packed]
    sso:
      forwardAuth:
        address: http://auth:4181
        authResponseHeaders: [X-Forwarded-User]
    packed:
      compress: {}
