"""Later tokens and perpetual markets in the SDK: `viewer.tokens` and `trader.tokens`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.exchange.types.genesis import Token, margin_token
from outcry.features.perpetuals.types.errors import NotPerpetual
from outcry.features.tokens.types.actions import (
    DECIMALS_MAX,
    SYMBOL_CHARS_MAX,
    AdmitToken,
    ListPerpetual,
    ProposeToken,
    proposal_fee,
)
from outcry.features.tokens.types.errors import TrialNotPassed, UnknownProposal
from outcry.features.tokens.types.queries import PROPOSALS, TokenProposalView

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission

_SYMBOL = f"a symbol of up to {SYMBOL_CHARS_MAX} letters and digits"


class TokensViewer(Namespace):
    """The SDK's queries about proposed tokens. docs/operations/tokens.md has the rules."""

    async def proposals(self) -> list[TokenProposalView]:
        """Return the open proposals with the validators' reports, oldest first."""
        return (await self._query(PROPOSALS)).proposals

    def fee(self) -> int:
        """Return the fee that is burned for a token proposal, in units of the stake token."""
        return proposal_fee(self._client.staking)


class TokensTrader(TokensViewer, TraderNamespace):
    """Proposing tokens, and an operator's motions for tokens and perpetual markets."""

    async def propose(self, symbol: str, contract: bytes, *, decimals: int = 6) -> Submission:
        """Propose an ERC-20 token for validators to test. This burns the proposal `fee`.

        The trading key needs the `transfer` and `withdraw` scopes.
        """
        action = ProposeToken(symbol.strip().upper(), contract, decimals)
        wanted = f"{_SYMBOL}, an address of 20 bytes, and 0 to {DECIMALS_MAX} decimals"
        self._check(action, f"no token can have these terms; give {wanted}")
        return await self._client.batch([action])

    async def admission(
        self,
        proposal: int,
        contract: bytes,
        *,
        size: Amount,
        payout_fee: Amount | None = None,
        decimals: int = 6,
    ) -> AdmitToken:
        """Build a governance motion to admit a token, to pass to `batch`.

        `size` is an amount of the token that is worth about one cent.

        Errors: `UnknownProposal` unless the proposal is for this `contract` and these `decimals`,
        on which the amounts depend; `TrialNotPassed`.
        """
        found = next((one for one in await self.proposals() if one.number == proposal), None)
        if found is None or found.contract != f"0x{contract.hex()}":
            raise UnknownProposal(
                f"no open proposal has the number {proposal} and this contract; "
                f"{UnknownProposal.advice}"
            )
        if found.state != "passed":
            raise TrialNotPassed.because(found.symbol, found.reason)
        if found.decimals != decimals:
            raise UnknownProposal(
                f"the node says that the proposal has {found.decimals} decimals; if its proposer "
                f"confirms that, add --decimals {found.decimals}, or decimals= in a program"
            )
        token = Token(found.symbol, decimals)
        fee = None
        if payout_fee is not None:
            fee = 0 if str(payout_fee) == "0" else amounts.units(payout_fee, token)
        return AdmitToken(proposal, found.symbol, contract, amounts.units(size, token), fee)

    def perpetual_listing(
        self, asset: str, *, price_step: Amount, size_step: Amount
    ) -> ListPerpetual:
        """Build a governance motion to list a perpetual market, to pass to `batch`.

        `size_step` must be a power of ten.
        """
        margin = margin_token(self._client.genesis.exchange)
        if margin is None:
            raise NotPerpetual("this network has no dollar token; open a spot market instead")
        dollar, lot = self._client.known_tokens[margin], amounts.number(size_step, "size step")
        if lot.normalize().as_tuple().digits != (1,) or abs(lot.adjusted()) > DECIMALS_MAX:
            raise AmountOffGrid(
                f"{size_step} is not a valid size step; take a power of ten, such as 0.01"
            )
        tick = amounts.number(price_step, "price step") * lot
        try:
            tick_units = amounts.units(tick, dollar)
        except AmountOffGrid:
            raise AmountOffGrid(
                f"a price step for one lot is {amounts.plain(tick)} {dollar.symbol}, which cannot "
                "be paid exactly; take other steps"
            ) from None
        symbol = asset.strip().upper().removesuffix("-PERP")
        motion = ListPerpetual(symbol, lot.adjusted(), tick_units)
        self._check(motion, f"no market can have these terms; give {_SYMBOL}, or smaller steps")
        return motion
