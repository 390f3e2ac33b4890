"""The connector's own picture of the account, by which each order and each fill counts once.

`follower` keeps a `mirror` of the account's orders in step with a node: from its stream (`blocks`),
and after a gap from its history (`catch_up`). Each step is one transaction of the `journal`,
together with the events that the `feed` owes to bots. `sender` answers a repeated request from
the mirror. Since that is a node's word, the `outbox` also stores the bots' `intents` before they
leave, and never gives one a second nonce.
"""
