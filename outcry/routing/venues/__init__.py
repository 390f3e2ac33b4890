"""Exchanges behind one interface: see `base`, and `template` for a new one."""
