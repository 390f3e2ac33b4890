"""Envelopes on their way: from clients and peers to the place where they are opened.

`admission` checks them, as far as `backpressure` finds room. They wait in the `mempool` until a
block orders them, and `unsealing` opens them. Each of these imports only those named after it.

An envelope's bytes are its `wire`, their hash is its `envelope_id`, and the decoded record is the
`envelope`. A `verdict` is what the checks have found; before its signature is checked, a `claim`.
"""
