"""Purchases and redemptions of shares that lack only their proofs.

    made = draft_purchase(wallet, key, fund, shares, (base, quote), binding)
    action = made.action([keys.prove(TRANSACTION, one.claim, one.secrets) for one in made.drafts])

Each proof has a seed of its own. The shared blank of a purchase follows from the seed of the quote
token's proof, because that proof's entry has all proceeds.
"""

import os
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from msgspec.structs import asdict

from outcry.features.funds.types.actions import (
    BuyShares,
    RedeemShares,
    purchase_context,
    redemption_context,
)
from outcry.features.notes.lib.drafts import Draft, Entropy, RelayBinding, draft_public
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import Step
from outcry.features.notes.lib.wallet import Wallet
from outcry.primitives.notes.claims import payment_context
from outcry.primitives.notes.formulas import NO_ORIGIN, blank_of


class Outlay(NamedTuple):
    """The notes and the fee of a `step`, and the `units` that they offer to a fund."""

    step: Step
    units: int


class PurchaseDraft(NamedTuple):
    """A purchase with the `drafts` of the base token and of the quote token."""

    fund: int
    shares: int
    drafts: Sequence[Draft]

    def action(self, proofs: Sequence[bytes]) -> BuyShares:
        """The action for the relayer, from a proof for each draft."""
        return BuyShares(self.fund, self.shares, *map(Draft.spend, self.drafts, proofs))


class RedemptionDraft(NamedTuple):
    """A redemption, whose `drafts` are only one."""

    fee_token: int
    drafts: Sequence[Draft]

    def bound(self, binding: RelayBinding, fee: int, fee_token: int) -> "RedemptionDraft":
        """The same for another relayer, height and fee. It keeps its root, and that its age."""
        (network, relayer, last_valid), [made] = binding, self.drafts
        payment = payment_context(network, relayer, made.recipient, fee, last_valid, made.box)
        claim = made.claim._replace(context=redemption_context(payment, fee_token))
        made = replace(made, claim=claim, fee=fee, last_valid=last_valid)
        return RedemptionDraft(fee_token, [made])

    def action(self, proofs: Sequence[bytes]) -> RedeemShares:
        """The action for the relayer, from a proof for each draft."""
        return RedeemShares(**asdict(self.drafts[0].spend(proofs[0])), fee_token=self.fee_token)


def draft_purchase(
    wallet: Wallet,
    key: SpendingKey,
    fund: int,
    shares: int,
    outlays: Sequence[Outlay],
    binding: RelayBinding,
    entropy: Entropy = os.urandom,
) -> PurchaseDraft:
    """Draft a purchase from outlays of the base and the quote token; their fees come on top.

    If their origins differ, the blank has none. What the notes do not offer keeps its origin.
    Errors: `NoteGone`, `NotEnough`.
    """
    base, quote = (
        draft_public(wallet, key, step, units + step.fee, binding, entropy)
        for step, units in outlays
    )
    blank = quote.secrets.blank
    if blank.origin != base.secrets.blank.origin:
        blank = replace(blank, origin=NO_ORIGIN)
    drafts = []
    for own, other in ((base, quote), (quote, base)):
        context = purchase_context(own.claim.context, fund, shares, other.nullifiers)
        claim = own.claim._replace(blank=blank_of(blank.origin, blank.address), context=context)
        drafts.append(replace(own, claim=claim, secrets=replace(own.secrets, blank=blank)))
    return PurchaseDraft(fund, shares, drafts)


def draft_redemption(
    wallet: Wallet,
    key: SpendingKey,
    shares: Outlay,
    fee_token: int,
    binding: RelayBinding,
    entropy: Entropy = os.urandom,
) -> RedemptionDraft:
    """Draft a redemption, whose fee comes out of the proceeds. Errors: `NoteGone`, `NotEnough`."""
    made = draft_public(wallet, key, *shares, binding, entropy)
    return RedemptionDraft(fee_token, [made]).bound(binding, made.fee, fee_token)
