"""Graphs and files of IPFS blocks, and their exchange with peers and daemons."""
