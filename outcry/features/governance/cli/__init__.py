"""The subcommands of `outcry vote` for proposals, and the notice of pending changes."""
