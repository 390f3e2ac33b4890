"""The sockets of WebSocket streams, in the node's main process and in its stream workers.

A *host* holds sockets: it reads and writes their frames, and numbers their updates. Their requests
and limits stay in the main process (`node.api.stream`), which sends each update once to each host.
Only `pool` and `upgrade` may import the rest of the node, so that a worker starts quickly.

A worker answers pings only while it gets the main process' heartbeats, so clients still leave a
node that hangs.
"""
