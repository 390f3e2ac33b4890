"""The commands for paid services, which are part of `outcry fees`."""
