# A gateway follows the network and serves traders, without a vote. docs/operations/node.md has the steps.
services:
  gateway:
    image: outcry
    command: [node, run, --config, node.toml, --stay-down]
    restart: on-failure
    stop_grace_period: 30s
    environment:
      OUTCRY_PASSPHRASE_FILE: /run/secrets/outcry-passphrase
    secrets: [outcry-passphrase]
    volumes: ["gateway:/var/lib/outcry"]
    ports:
      - "4001:4001" # other nodes
      - "8001:8001" # traders
    healthcheck: # whether this node can serve traders
      test: python -c "from urllib.request import urlopen; urlopen('http://127.0.0.1:8001/readyz')"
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
  gateway:

secrets:
  outcry-passphrase:
    file: ./passphrase
