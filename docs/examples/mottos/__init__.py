"""A sample feature: each account can publish a motto. docs/architecture.md explains it."""
