"""Private payments and loans: notes and positions whose holder and amount nobody sees.

    await trader.confirm(await trader.notes.shield("USD", "100"))
    shielded = viewer.notes.wallet(wallet)
    await shielded.pay("USD", "12.5", address, memo="invoice 17")
    await shielded.withdraw("USD", "50", account)

A shielded wallet needs no account, and names none to a node. `docs/trading/private-payments.md`
says what that promises. Only a program that uses it loads the prover.

shielded_wallet  what owners do; `features.loans.client` adds lending and borrowing
spender          what it needs for all that it sends
viewer, trader   the shielded pool as a part of `Viewer` and `Trader`
goals            takes several proofs to one end, once
spending         sends a transfer once, with `relayers`, `fees` and `pending`
checks           what anybody can check
log              the pool's log under the validators' signatures; `holdings` are one key's notes
unproven         what a node says without proof
keys             the proving keys
cache            what is cached of all that
progress         how a wallet reports what takes its time
faults           what can go wrong
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.notes.client.trader import NotesTrader as NotesTrader
    from outcry.features.notes.client.viewer import NotesViewer as NotesViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
