"""Proven states: ZK rollups whose operator cannot take a balance; see docs/internals/states.md.

types       slots, blocks, the ledger and the verifying keys
rules       order matching, without I/O
lib         circuits, proving keys and provers
settlement  the contracts, and their Python interface
holder      the trader's side, which can also exit without any operator
operator    a standalone operator, which matches orders, and commits and proves blocks
api         the requests and responses between holder and operator
cli         `outcry state` and `outcry ceremony`

In the feature `proven`, the validators are the operator of one such state.
"""
