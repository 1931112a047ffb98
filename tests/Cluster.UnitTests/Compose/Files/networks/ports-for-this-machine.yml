services:
  db:
    image: postgres
    ports:
      - 127.0.0.1:5432:5432
      - "127.0.0.1::5433"
      - "[::1]:5434:5434"
      - {target: 5435, published: 5435, host_ip: 127.0.0.1}
      - 8000-9000:80-81
      - 80/html
      - 192.0.2.1:81:81
# refuses 9: services.db.ports[4]: '8000-9000:80-81': the two ranges of ports have different lengths
# refuses 10: services.db.ports[5]: unknown protocol 'html': you can use tcp, udp and sctp
# refuses 11: services.db.ports[6]: a port cannot be published on 192.0.2.1 alone, which not every node has: write 127.0.0.1 for local access on each
#    node, or omit the address to publish on all addresses
