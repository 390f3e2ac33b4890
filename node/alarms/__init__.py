"""Watches the third vault, and raises the alarm; see docs/operations/alarms.md."""
