"""A node's telemetry for its operator: logs, metrics, status."""
