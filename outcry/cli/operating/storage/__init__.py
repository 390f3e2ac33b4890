"""`outcry storage`: the blocks and history on a node's disk, and whether they are intact."""
