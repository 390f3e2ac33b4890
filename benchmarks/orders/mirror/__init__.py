"""The mirror: simulated peers for one real validator, which then has the machine nearly to itself.

    mirror = Mirror(genesis, nodes, keys)
    await nursery.start(mirror.run)          # then start the validator at place 0
    await mirror.push(place, body, ids)      # envelopes that a peer has taken from clients

The peers speak the wire protocol over real connections, and keep its block interval. They say
what the real validator says when it does, and take as long as it last took for steps that only one
validator makes at a time. docs/internals/benchmarking.md lists what this leaves out.
"""

from benchmarks.orders.mirror._peers import Mirror as Mirror
from benchmarks.orders.mirror._shares import ShareBook as ShareBook
