"""The agreement in a process of its own, and the calls between the two processes."""
