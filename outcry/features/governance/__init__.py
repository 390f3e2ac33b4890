"""Proposals that change the parameters of a network (docs/operations/governance.md)."""
