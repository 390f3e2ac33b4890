# A validator. docs/operations/node.md has the steps. Never run two with the same keys: that can cost the stake.
services:
  validator:
    image: outcry
    command: [node, run, --config, node.toml, --stay-down]
    restart: on-failure
    stop_grace_period: 30s
    environment:
      OUTCRY_PASSPHRASE_FILE: /run/secrets/outcry-passphrase
    secrets: [outcry-passphrase]
    volumes: ["validator:/var/lib/outcry"]
    ports:
      - "4001:4001" # other nodes
      - "127.0.0.1:8001:8001" # your own programs, and Prometheus
    healthcheck: # whether the process works; if the whole network stops, a restart does not help
      test: python -c "from urllib.request import urlopen; urlopen('http://127.0.0.1:8001/livez')"
      interval: 30s
      timeout: 10s
      start_period: 120s
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 65536

volumes:
  validator:

secrets:
  outcry-passphrase:
    file: ./passphrase
