"""The kinds of sources: their arguments, and the meaning of their answers. It does no I/O."""
