"""Remote signing: a consensus key on a machine of its own, and the node's client for it.

The signer (`outcry signer run`) holds the key and a journal. It receives what is to be signed, not
a digest of it, and signs one thing for each slot, whatever the node says.

    guard      the key, its journal, and what it signs
    messages   what the two say to each other
    channel    authenticated frames on a TCP connection, by a secret that both have
    service    the signer's process
    remote     the node's end; fits `primitives.signer.Signer`

docs/operations/remote-signer.md says how it is set up, and what it protects from.
"""
