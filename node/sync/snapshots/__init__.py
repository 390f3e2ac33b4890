"""Snapshots of the network's state: made when an epoch ends, signed, and begun with.

Every node writes its state in a process of its own, while it goes on. Validators sign the CID. A
node that restarts reads its newest snapshot. A new node finds out which one the present validators
have signed, fetches it from any peer, and goes on from there. docs/operations/storage.md explains
the checks.

    contents   what is in one, and how an index begins with it
    maker      writing them beside the node's work
    signing    whose signatures are under them
    joining    finding, fetching and proving one
"""
