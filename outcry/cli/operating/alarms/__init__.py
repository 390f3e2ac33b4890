"""The commands with which an operator responds to an alarm; see docs/operations/alarms.md."""
