"""Parts of `Viewer` that read from a node, and need no wallet."""
