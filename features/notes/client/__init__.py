"""Private payments and loans: notes and positions whose holder and amount nobody sees.

    await trader.confirm(await trader.shield("USD", "100"))
    purse = viewer.notes.wallet(wallet)
    await purse.pay("USD", "12.5", address, memo="invoice 17")
    await purse.withdraw("USD", "50", account)

A shielded wallet needs no account, and names none to a node. `docs/trading/private-payments.md`
says what that promises. Only a program that uses it loads the prover.

purse       what owners do; as a `lender` and a `borrower` too, on what `_spender` has for all
_goals      takes several proofs to one end, once
finder      liquidates the positions that validators have exposed
_spending   sends a transfer once, with `_carriers`, `_fees` and `_begun`
checks      what anybody can check
_log        the pool's log under the validators' signatures; `_holdings` are one key's notes in it
_told       what a node says without proof
keys        the proving keys
_shelf      what is cached of all that
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.notes.client.viewer import NotesViewer as NotesViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
