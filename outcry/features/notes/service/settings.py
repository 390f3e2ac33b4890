"""`[pool]` in node.toml: what a node does for private payments and loans."""

from typing import Annotated, Final

import msgspec

from outcry.primitives.amounts import AmountSetting

WORKERS_MAX: Final = 16  # a file with more is refused with E430


class PoolSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A node's settings for private payments and loans.

    The node relays payments with the account of its EVM key, and its fees arrive there. That
    account needs a free bond for each envelope under way; `outcry status` says if it has none. The
    node checks each proof before it sends it, and so never loses a bond. It authorizes a trading
    key of its own for that account, with the scope `transfer`, whenever a payment or watching loan
    positions needs it. A gateway stops that with `carry = false`, and so does a validator while
    nobody has lent. A node whose EVM key is with a Web3Signer does not relay.

    If the network's vault can pay notes, the node needs the compiled C kernel for proofs, and does
    not start without it (E030).
    """

    carry: bool = True
    """Whether the node relays the private payments of others. See
    docs/trading/private-payments.md."""
    fees: dict[str, AmountSetting] = {}
    """Its fee for each, beside the network's fee, as in `{ USD = "0.02" }`. For a token that is
    left out, it asks as much as the network does."""
    keys: str = ""
    """The file with the network's proving keys, which the node hands to wallets, and with which a
    validator proves liquidations. If it has other keys than the open pool, the node does not start.
    Without it, the node fetches the file from validators. Development keys need no file. See
    docs/operations/storage.md."""
    workers: Annotated[int, msgspec.Meta(ge=0, le=WORKERS_MAX)] = 1
    """Processes that check proofs. They start with the first proof, and get no key. With 0, or
    while none runs, threads check."""
    liquidate: bool = True
    """Whether a validator proposes liquidation rounds. It watches positions either way."""
    provers: Annotated[int, msgspec.Meta(ge=0, le=WORKERS_MAX)] | None = None
    """Processes that prove liquidations; without it one for each core. They start with the first
    debt. With 0, or while none runs, a thread proves."""
