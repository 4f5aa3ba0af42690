# One node on the host's network. See docs/cluster/run-in-a-container.md.
services:
  haactors:
    image: localhost/haactors:latest
    network_mode: host
    init: true
    restart: always
    # Longer than ha.node.shutdown-timeout.
    stop_grace_period: 90s
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW, NET_BIND_SERVICE, SYS_NICE, IPC_LOCK, SETUID, SETGID, KILL]
    ulimits:
      nofile: 1048576
    volumes:
      - /etc/haactors:/etc/haactors:ro
      - state:/var/lib/haactors

volumes:
  state:
