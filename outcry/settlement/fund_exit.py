"""The emergency exit for the shares of funds, as far as it needs no secret.

    fund = FundExit.all_of(way)[token]
    fund.preparations()                  # once, by the first holder; then take the notes as usual
    fund.collections(holder)

Synchronous: run it in a thread.
"""

from collections.abc import Iterator
from typing import Any, Self

from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.deploying.discovery import is_registered
from outcry.settlement.exits import EXIT, Payment
from outcry.settlement.pool import COLLECT, register_call
from outcry.settlement.pool_exit import FundLeaf, LastPoolWithFunds, PoolExit
from outcry.settlement.reading import read_code, view


class FundExit:
    """The exit contract of one fund. Errors of all methods: those of `Pool`."""

    def __init__(self, way: PoolExit, last: LastPoolWithFunds, leaf: FundLeaf) -> None:
        self._web3, self._vault = way.exits.web3, way.exits.deployment.vault
        self._last, self._leaf, self._id = last, leaf, leaf.opening.fund
        self._tokens = leaf.opening.base, leaf.opening.quote
        self._losses = way.exits.losses()
        self.source = f"fund {self._id}"

    @classmethod
    def all_of(cls, way: PoolExit) -> dict[int, Self]:
        """Those of a network, by the token of their shares."""
        if not isinstance(last := way.last, LastPoolWithFunds):
            return {}
        return {leaf.opening.fund: cls(way, last, leaf) for leaf in last.funds}

    def preparations(self) -> Iterator[Payment]:
        """The calls that nobody has sent yet: deploy the contract, register it, and pay it."""
        last, leaf = self._last, self._leaf
        if not self._is_deployed():
            data = calldata("deploy(uint256)", self._id)
            yield Payment("open", self.source, 0, 0, data, to=leaf.opening.factory)
        if not is_registered(self._web3, self._vault, self._id):
            place = [token.id for token in last.tokens].index(self._id)
            data = register_call(last.annex, last.accounts_root, last.tokens, place)
            yield Payment("open", self.source, 0, 0, data)
        for token in self._tokens:
            if units := self._in_vault(token):
                data = calldata(EXIT, leaf.index, leaf.owner, leaf.units, token, leaf.proof)
                yield Payment("exit", self.source, token, units, data)
            elif units := self._due(token):
                data = calldata(COLLECT, leaf.owner, token)
                yield Payment("collect", self.source, token, units, data)

    def collections(self, holder: bytes, coming: int = 0) -> Iterator[Payment]:
        """What a holder can collect, once the fund is prepared and `coming` shares are taken."""
        shares = self._view("balanceOf(address)(uint256)", holder) if self._is_deployed() else 0
        for token in self._tokens if shares or coming else ():
            later = coming * self._total(token) + shares * self._due(token)
            owed = self._view("owed(address,uint256)(uint256)", holder, token) if shares else 0
            if units := owed + later // self._last.annex.hidden[self._id]:
                data = calldata(COLLECT, holder, token)
                yield Payment("collect", self.source, token, units, data, 0, self._leaf.owner)

    def shortfalls(self) -> dict[int, int]:
        """The units by token that the whole fund gets less, because of the vault's losses."""
        missing = {token: self._leaf.units[token] - self._total(token) for token in self._tokens}
        return {token: units for token, units in missing.items() if units > 0}

    def _total(self, token: int) -> int:
        """The units that the vault pays to the exit contract altogether, as things stand."""
        if self._losses and self._losses.overpaid(token):
            return self._losses.holder(self._leaf.owner, token).paid + self._due(token)
        return self._leaf.units[token]

    def _due(self, token: int) -> int:
        units = self._in_vault(token)
        return self._losses.due(self._leaf.owner, token, units) if self._losses else units

    def _is_deployed(self) -> bool:
        return bool(read_code(self._web3, self._leaf.owner))

    def _in_vault(self, token: int) -> int:
        question = "is_exited(uint256,uint256)(bool)", self._leaf.index, token
        return 0 if view(self._web3, self._vault, *question) else self._leaf.units[token]

    def _view(self, function: str, *arguments: Any) -> int:
        return int(view(self._web3, checksum_address(self._leaf.owner), function, *arguments))
