"""The mirror: simulated peers for one real validator, which then has the machine nearly to itself.

    mirror = Mirror(genesis, nodes, keys)
    await nursery.start(mirror.run)          # then start the validator at place 0
    await mirror.push(place, body, ids)      # envelopes that a peer has taken from clients

The peers speak the wire protocol over real connections, and keep its block interval. They say
what the real validator says when it does, and take as long as it last took for steps that only one
validator makes at a time.

The mirror is optimistic in leaving out distance, and differences between validators. Peers ask for
nothing, deal no seeds, and sign neither snapshots nor a new set, so envelopes that were sealed
beforehand stay valid. Among 16, the real validator leads only even or only odd rounds, and its
delay there stands for both.

It is pessimistic in that each answer crosses loopback twice, and one slow step of the real
validator is repeated until its next turn. That validator also sends every rollup block to the
vault, and shares the machine with the peers.
"""

from benchmarks.orders.mirror._peers import Mirror as Mirror
from benchmarks.orders.mirror._shares import ShareBook as ShareBook
