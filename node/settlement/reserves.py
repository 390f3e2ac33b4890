"""Checks that the vault can pay each token: that it is not frozen, and holds what it owes.

Each check costs two requests, so tokens take turns. Those of the genesis get at least every second
turn, however many have been admitted since.
"""

from collections.abc import Iterator
from functools import partial
from itertools import count
from typing import TYPE_CHECKING

import structlog

from outcry.answers.node import UnpayableToken
from outcry.evm.payability import STRANGER, Payability, try_payment
from outcry.evm.steps import run_steps
from outcry.exchange import Exchange
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.evm.pool_commitment import LaterToken
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.reading import RpcRefused, ask, view

if TYPE_CHECKING:
    from web3 import Web3

    from outcry.settlement import Chain

log = structlog.get_logger(__name__)

_ADVICE = "do not deposit or buy it, and ask its issuer; operators can pause its markets"


class Reserves:
    """The tokens that were `unpayable` at their last check, by id."""

    def __init__(self, chain: "Chain", genesis: NetworkGenesis, exchange: Exchange) -> None:
        self._chain, self._genesis, self._exchange = chain, genesis, exchange
        self._turns = self._take_turns()
        self.unpayable: dict[int, UnpayableToken] = {}

    def _take_turns(self) -> Iterator[LaterToken]:
        contracts = self._genesis.contracts
        for turn in count():
            number = turn % len(contracts)
            yield LaterToken(number, contracts[number].address, contracts[number].scale)
            if later := self._exchange.rollups.named:
                yield later[turn % len(later)]

    async def check_next(self) -> None:
        """Check the token whose turn it is. Errors: those of `settlement.Chain`."""
        token, exchange = next(self._turns), self._exchange
        if not any(token.contract):  # nobody can freeze or seize the chain's own coin
            return
        owed = exchange.context.supply[token.id] * token.scale
        consumed, cut = exchange.inbox.next_index, exchange.rollups.number
        found = await self._chain.inspect_untrusted(partial(self._simulate, token))
        if not found.is_frozen and found.held < owed:
            # The endpoint may lack a deposit, or this node a withdrawal that was paid.
            entries, _ = await self._chain.inspect(self._counts)
            found = await self._chain.inspect_untrusted(partial(self._simulate, token))
            _, committed = await self._chain.inspect(self._counts)
            if entries < consumed or committed > cut:
                return
        self._note(token.id, found, owed)

    def _note(self, token: int, found: Payability, owed: int) -> None:
        symbol = self._exchange.context.tokens[token].symbol
        if found.is_frozen:
            what = f"the contract of {symbol} refuses payments from the vault"
        elif found.held < owed:
            what = f"the vault holds only {100 * found.held // owed}% of the {symbol} that it owes"
        else:
            if self.unpayable.pop(token, None):
                log.info("token_payable", token=symbol)
            return
        if token not in self.unpayable:
            log.error("token_unpayable", reason=what, next=_ADVICE)
        self.unpayable[token] = UnpayableToken(token, found.is_frozen, f"{what}; {_ADVICE}")

    def _counts(self, web3: "Web3") -> tuple[int, int]:
        """How many entries and rollup blocks the vault has."""
        entries, _, rollups = view(web3, self._chain.deployment.vault, VAULT_HEAD)
        return entries, rollups

    def _simulate(self, token: LaterToken, web3: "Web3") -> Payability:
        def call(question: dict[str, str]) -> str | None:
            try:
                return str(ask(web3, "eth_call", [question, "latest"], str))
            except RpcRefused as refused:
                if refused.is_revert:
                    return None
                raise ChainContradiction(f"it simulates no transfer ({refused})") from None

        vault = self._genesis.vault  # a token with an allowlist may accept no other receiver
        return run_steps(try_payment(token.contract, vault, [STRANGER, vault], token.scale), call)
