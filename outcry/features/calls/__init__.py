"""Voice and video calls in private rooms. A node only names the servers that connect browsers.

Each browser connects to each other one by WebRTC. The fingerprints of their keys travel in the
room, so no server can listen. Signals are messages with the tag 49 and deflated JSON, which nodes
delete after a minute; see web/src/calls/signals.ts. Only the page enforces the subscriptions for
larger calls, because nodes cannot read the room.
"""
