"""The ledger's entries for money that goes into an escrow or comes out of it."""

from collections.abc import Iterator, Sequence

from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.features.marketplace.types.events import (
    SIDE_PAYMENT_SIGNS,
    CommissionPaid,
    PurchaseChanged,
    SidePaymentMade,
)
from outcry.features.marketplace.types.terms import escrow_address
from outcry.node.accounting.posting import PAYMENT, BlockPostings, Posting
from outcry.node.accounting.reading import LedgerReading
from outcry.node.accounting.source import LedgerSource, PostingRules
from outcry.node.risk.holdings import Holding


class EscrowSource(LedgerSource):
    """Renames the transfers of a purchase, which come before the events that explain them."""

    def rules(self) -> PostingRules:
        return {
            SidePaymentMade: _book_side_payment,
            CommissionPaid: _book_commission,
            PurchaseChanged: _book_purchase,
        }

    def unrealised(
        self,
        _reading: LedgerReading,
        _exchange: Exchange,
        _account: Account,
        held: Sequence[Holding],
    ) -> Iterator[Holding]:
        """A purchase is booked when it is paid, although its escrow is still the buyer's."""
        return (one for one in held if one.place == "escrow")


def _book_side_payment(block: BlockPostings, event: SidePaymentMade) -> None:
    """The table of payments for services has these."""
    block.take_out(event.account, event.token, SIDE_PAYMENT_SIGNS[event.reason] * event.units)


def _book_commission(block: BlockPostings, event: CommissionPaid) -> None:
    if sale := _last_payment(block, event.account):
        sale.units, sale.fee = sale.units + event.units, event.units


def _book_purchase(block: BlockPostings, event: PurchaseChanged) -> None:
    if (payment := _last_payment(block, event.account)) is None:
        return
    is_buyer = not isinstance(block.previous_event, PurchaseChanged)  # its event comes first
    if payment.units > 0:
        payment.kind = "shop refund" if is_buyer else "shop sale"
        payment.category = "payment" if is_buyer else "income"
    elif is_buyer and event.cause == "buy":
        payment.kind = "shop purchase"
    payment.reference = f"purchase {event.purchase} of listing {event.listing}"


def _last_payment(block: BlockPostings, account: bytes) -> Posting | None:
    """An account's last payment, if it is to or from the escrow and has no name yet."""
    last = next((one for one in block.earlier_payments(account) if one.units), None)
    escrow = escrow_address(block.exchange.network)
    return last if last and (last.kind, last.other) == (PAYMENT, escrow) else None
