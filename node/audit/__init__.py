"""Offline verification of exported blocks, which trusts no node.

replay    executes the blocks again, and compares the state roots
ordering  recomputes the order of envelopes, for `outcry verify-order`
"""
