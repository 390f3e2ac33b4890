"""Pushes final blocks down a tree of followers; see docs/internals/dissemination.md.

`tree`, `parents` and `children` decide without I/O, so `benchmarks.network.dissemination` runs
them on virtual time. `receiver` and `sender` carry their decisions out in a node.
"""
