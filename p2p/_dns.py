"""Imports libp2p in a way that also works on a machine without a name server.

While it is imported, libp2p makes a resolver for its own bootstrapping, which fails if
/etc/resolv.conf names no server. Nothing here uses that resolver, so it stays unconfigured.
"""

from importlib import import_module

from multiaddr.resolvers.dns import DNSResolver

_configure = DNSResolver.__init__
del DNSResolver.__init__
try:
    import_module("libp2p")
finally:
    DNSResolver.__init__ = _configure  # type: ignore[method-assign]
