"""The commands for operators of nodes and founders of networks."""
