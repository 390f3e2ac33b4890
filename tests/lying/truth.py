"""What has really happened, read from inside the honest node."""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from fractions import Fraction
from typing import Any, Self, TypeVar

import httpx
import trio

from outcry.client.genesis import find_token
from outcry.exchange import BlockResult, Exchange
from outcry.exchange.envelope import Admitted, Authorization, SignedWithdrawal
from outcry.exchange.types.block import BlockInput
from outcry.exchange.types.events import ActionRejected, Rejected
from outcry.node.risk.holdings import owner_holdings
from outcry.testing import LocalNode

TURN_S_MAX = 30  # an envelope that the node has taken is executed sooner, even on a busy machine

ON_CHAIN = "USD on the chain"
"""Stands among the symbols for the dollars in an owner's wallet, if the node has a vault."""

_BALANCE_OF = "0x70a08231"

T = TypeVar("T")


def wait_for_turns(node: LocalNode, names: Iterable[bytes]) -> None:
    """Wait until none of these envelopes waits for its place in the sequence."""
    validator = node._validator

    async def wait() -> None:
        with trio.move_on_after(TURN_S_MAX):
            for name in names:
                while True:
                    recorded = validator._recorded
                    status = await validator.node.envelope(name)
                    is_placed = status is None or status.state != "accepted"
                    if is_placed and validator.height >= validator.node.exchange.height:
                        break
                    await recorded.wait()

    node._call(wait)


@dataclass(frozen=True)
class Right:
    """What a trading key may do, and until when."""

    scope: int
    expires_ms: int


@dataclass(frozen=True)
class Standing:
    """What an owner has in all its accounts, in whole tokens by symbol, and its keys' rights.

    A withdrawal is no longer `held`, even while it waits for its rollup block.
    """

    held: Counter[str]
    free: Counter[str]
    rights: dict[bytes, Right]
    time_ms: int


class Truth:
    """Follows what a node executes, for the duration of a `with` block."""

    def __init__(self, node: LocalNode) -> None:
        self.node = node
        self.exchange: Exchange = node._validator.node.exchange
        self.elsewhere: Callable[[bytes], dict[str, Fraction]] = lambda _: {}
        """An owner's free tokens in other ledgers and on other chains, by symbol."""
        # By owner and transaction: its actions by position.
        self._executed: dict[bytes, dict[bytes, dict[int, Any]]] = {}

    def __enter__(self) -> Self:
        apply = self.exchange.apply

        def applying(block: BlockInput) -> BlockResult:
            result = apply(block)
            self._note(block, result)
            return result

        self.exchange.apply = applying
        return self

    def __exit__(self, *_: object) -> None:
        del self.exchange.apply

    def follow(self, owner: bytes) -> None:
        """Begin to note what is executed for this owner, and no longer for another."""
        self._executed = {owner: {}}

    def executed(self, owner: bytes) -> list[Any]:
        """Return the actions and authorizations of the followed owner that have succeeded."""
        return [one for actions in self._executed[owner].values() for one in actions.values()]

    def standing(self, owner: bytes) -> Standing:
        """Return what an owner has, once the exchange has taken all that the vault has for it."""
        self.node.wait_for_vault()
        found = self.read(lambda exchange: _standing(exchange, owner))
        elsewhere = self.elsewhere(owner)
        if self.node.evm:
            found.held[ON_CHAIN] = found.free[ON_CHAIN] = self._dollars_on_chain(owner)
        for counts in found.held, found.free:
            counts.update(elsewhere)
        return found

    def _dollars_on_chain(self, owner: bytes) -> Fraction:
        number, token = find_token(self.node.genesis, "USD")
        contract = self.node.genesis.contracts[number]
        call = {"to": f"0x{contract.address.hex()}", "data": f"{_BALANCE_OF}{owner.hex():0>64}"}
        asked = {"jsonrpc": "2.0", "id": 1, "method": "eth_call", "params": [call, "latest"]}
        reply = httpx.post(self.node.evm, json=asked, verify=False, trust_env=False, timeout=None)
        return Fraction(int(reply.json()["result"], 16), contract.scale * 10**token.decimals)

    def read(self, look: Callable[[Exchange], T]) -> T:
        """Return what `look` finds in the exchange, between two blocks."""
        found: list[T] = []

        async def read() -> None:
            found.append(look(self.exchange))

        self.node._call(read)
        return found[0]

    def _note(self, block: BlockInput, result: BlockResult) -> None:
        for item in block.transactions:
            if not isinstance(item, Admitted):
                continue
            account = self.exchange.accounts.get(item.transaction.account)
            if account is not None and account.owner.address in self._executed:
                is_own = isinstance(item.transaction, Authorization | SignedWithdrawal)
                actions = [item.transaction] if is_own else item.actions
                self._executed[account.owner.address][item.id] = dict(enumerate(actions))
        for event in result.events:
            for noted in self._executed.values():
                if isinstance(event, Rejected):
                    noted.pop(event.source, None)
                elif isinstance(event, ActionRejected):
                    noted.get(event.source, {}).pop(event.position, None)


def _standing(exchange: Exchange, owner: bytes) -> Standing:
    held, free = Counter[str](), Counter[str]()
    for _, holding in owner_holdings(exchange, owner):
        token = exchange.context.tokens[holding.token]
        amount = Fraction(holding.units, 10**token.decimals)
        held[token.symbol] += 0 if holding.place == "transit" else amount
        free[token.symbol] += amount if holding.place == "balance" else 0
    account = exchange.accounts.get(owner)
    keys = {} if account is None else account.keys
    rights = {public: Right(key.scope, key.expires_ms) for public, key in keys.items()}
    return Standing(held, free, rights, exchange.time_ms)
