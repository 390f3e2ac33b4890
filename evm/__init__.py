"""Access to EVM chains over JSON-RPC: endpoints, logs and the sending of transactions."""
