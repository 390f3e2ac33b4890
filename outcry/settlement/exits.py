"""The emergency exit: finds and claims what a vault owes, with only an endpoint of the chain.

    with Exits(["http://127.0.0.1:8545"], vault, owner) as exits:
        for read, committed in exits.follow(): ...      # every balance, from the chain alone
        exits.standing()                                # is it stopped, and when can it be?
        for payment in exits.payments():                # send `payment.data` to the vault

Synchronous: run it in a thread. Anybody may send the calls; the vault pays the owner.
"""

import time
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import ExitStack
from functools import cached_property
from itertools import chain, product
from typing import Any, Literal, Protocol, TypeVar

import msgspec
from msgspec.structs import replace

from outcry.primitives.evm.balances import TOKENS_MAX, Balances
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.eip712 import TypedMessage, vault_separator
from outcry.primitives.evm.guard import GRACE_NOT_BEGUN
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement.calls import arguments
from outcry.settlement.deploying.discovery import discover, later_token
from outcry.settlement.deployment import TokenDeployment
from outcry.settlement.ending.losses import Losses
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import PaymentUnknown
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.pool import OPEN, TAKE, Pool, collect_call
from outcry.settlement.publication import Payout
from outcry.settlement.reading import read_balance, read_block, view
from outcry.settlement.rebuild import Rebuild
from outcry.settlement.rollups import LAST_ROLLUP

DUST_DECIMALS = 6  # a millionth of a token, or less, is dust
DEPOSIT_KIND = 0
EXIT_OFFER = TypedMessage(
    "Exit", (("uint256", "account"), ("uint256", "token"), ("uint256", "fee"))
)
"""The message in which owners offer a part of their exit to the account that sends it."""

PPM = 1_000_000
CLAIM = "claim(uint256,uint256,address,uint256,uint256,uint256,bytes32[])"
EXIT = "exit(uint256,address,uint256[],uint256,bytes32[])"
EXIT_WITH_FEE = "exit(uint256,address,uint256[],uint256,bytes32[],uint256,bytes)"
REFUND = "refund(uint256,address,uint256,uint256)"
NOTES = "private notes"
OPENING = "the opening of the pool"
RECOVERED = "recovered losses"

_NOBODY = bytes(20)

Way = Literal["claim", "exit", "refund", "open", "notes", "unlock", "settle", "collect"]


class Payment(msgspec.Struct, frozen=True):
    """Money that the vault pays to the owner once it is sent `data`.

    A "claim" is paid at any time, an "exit" and a "refund" after the vault was stopped. `source`
    names the withdrawal, the account or the deposit that it comes from. `fee` of the `units` go to
    its sender, if that is not the owner. "notes" are paid after the end by the vault's pool,
    which is `to`; its one call "open" comes before them, and pays nothing. It also pays
    collateral by "unlock", and a lender's part by "collect"; "settle" adds to what lenders have. A
    call that is read from an offer names its `payee`, if that may be a lender. After a loss the
    vault pays less than `units`, and has a "collect" of its own; see `Exits.losses`.
    """

    way: Way
    source: str
    token: int
    units: int
    data: bytes
    fee: int = 0
    to: bytes | None = None
    payee: bytes | None = None


class _Amount(Protocol):
    @property
    def token(self) -> int: ...

    @property
    def units(self) -> int: ...


A = TypeVar("A", bound=_Amount)


def is_dust(units: int, decimals: int) -> bool:
    """Whether an amount is too small to be worth a transaction, whatever the token."""
    return decimals >= DUST_DECIMALS and units <= 10 ** (decimals - DUST_DECIMALS)


def by_priority(payments: Iterable[A], chosen: Container[int] = ()) -> list[A]:
    """Return the largest payment of each token, then the second largest, and so on.

    In each round the `chosen` tokens come first, and then those that were listed earliest.
    """
    counts, rounds = Counter[int](), []
    for payment in sorted(payments, key=lambda one: -one.units):
        token = payment.token
        rounds.append((counts[token], token not in chosen, token, payment))
        counts[token] += 1
    return [payment for *_, payment in sorted(rounds)]


class Standing(msgspec.Struct, frozen=True):
    """A vault's status: whether the exchange was stopped, and when it can be, in Unix seconds.

    After `stoppable_s` anybody may stop it with `stop_data`, unless another rollup block comes.
    If the vault has a grace period, somebody must first send `announce_data`, after
    `announceable_s`; that is None once it is done. The vault's guard can hold payments back until
    `payable_s`, and has `dropped` the rollup blocks from this number on, unless it is 0.
    """

    stopped: bool
    stoppable_s: int
    now_s: int
    stop_data: bytes
    announce_data: bytes = b""
    announceable_s: int | None = None
    payable_s: int = 0
    dropped: int = 0

    @property
    def is_announceable(self) -> bool:
        """Whether a deadline was missed, and nobody has announced that."""
        return self.announceable_s is not None and self.now_s > self.announceable_s

    @property
    def is_announced(self) -> bool:
        """Whether the grace period has begun."""
        return bool(self.announce_data) and self.announceable_s is None

    @property
    def is_due(self) -> bool:
        """Whether it can be stopped now."""
        return not self.stopped and self.now_s > self.stoppable_s


class Exits(Closing):
    """The emergency exits of `owner` (20 bytes; None for nobody) from the vault of `deployment`."""

    def __init__(self, endpoints: Sequence[str], vault: bytes, owner: bytes | None = None) -> None:
        """Connect to a vault and discover its deployment.

        Errors: `ChainMismatch` if the address has no contract; `ChainContradiction` if the contract
        is not a vault; `ChainUnreachable`.
        """
        self._vault = checksum_address(vault)
        self.urls, self.owner = endpoints, owner
        self._endpoints = Endpoints(endpoints, vault=self._vault)
        self.web3 = self._endpoints.web3()
        with ExitStack() as unless_opened:
            unless_opened.callback(self.close)
            self.deployment = discover(self.web3, self._vault)
            unless_opened.pop_all()
        self._rebuild = Rebuild(self.web3, self.deployment, owner)
        self._tokens = dict(enumerate(self.deployment.tokens))
        place = self.deployment.chain_id, self.deployment.vault_bytes
        self._separator = vault_separator(*place)

    def close(self) -> None:
        """Close the connections."""
        self._endpoints.close()

    @property
    def rebuild(self) -> Rebuild:
        """The reader of the vault's logs, which can begin at a balance table."""
        return self._rebuild

    @property
    def balances(self) -> Balances:
        """Every account's money after rollup block `number`."""
        return self._rebuild.balances

    @property
    def number(self) -> int:
        """The newest rollup block that was read; 0 before the first."""
        return self._rebuild.number

    @property
    def entries(self) -> int:
        """How many entries of the inbox were read."""
        return self._rebuild.entries

    @cached_property
    def pool(self) -> Pool:
        """The contract that pays private notes; the first version of the vault has none."""
        return Pool(self.web3, self.deployment.vault_bytes)

    def tokens(self, wanted: Iterable[int] = ()) -> dict[int, TokenDeployment]:
        """The vault's tokens by id: those of its founding, and the `wanted` later ones that it has.

        Errors: those of `standing`.
        """
        for number in sorted(set(wanted) - self._tokens.keys()):
            if found := later_token(self.web3, self._vault, number):
                taken = {token.symbol.upper() for token in self._tokens.values()}
                if found.symbol.upper() in taken or not found.symbol.isascii():
                    found = replace(found, symbol=f"token{number}")
                self._tokens[number] = found
        return dict(self._tokens)

    def all_tokens(self) -> dict[int, TokenDeployment]:
        """`tokens`, with the later ones up to the first id that the vault lacks."""
        for number in range(len(self.deployment.tokens) + 1, TOKENS_MAX):
            if number not in self.tokens([number]):
                break
        return self.tokens()

    def last_root(self) -> bytes:
        """The balance root that the vault has now. Errors: those of `standing`."""
        _, _, _, root, *_ = self._view(LAST_ROLLUP)
        return bytes(root)

    def head(self) -> tuple[int, int, str]:
        """The vault's count of entries, its last rollup block, and that block's root in hex.

        While these stay the same, so does all that it owes. Errors: those of `standing`.
        """
        entries, *_ = self._view(VAULT_HEAD)
        number, _, _, root, *_ = self._view(LAST_ROLLUP)
        return entries, number, bytes(root).hex()

    def held(self, token: int) -> int:
        """The whole units of a token that the owner has on the chain. Errors: as `standing`."""
        plan, owner = self.deployment.tokens[token], self.owner or _NOBODY
        if plan.is_coin:
            return read_balance(self.web3, checksum_address(owner)) // plan.scale
        amount = view(self.web3, plan.address, "balanceOf(address)(uint256)", owner)
        return int(amount) // plan.scale

    def follow(self) -> Iterator[tuple[int, int]]:
        """Read what the chain has; yields (rollup blocks read, committed). Errors: `Rebuild`'s."""
        return self._rebuild.follow()

    def standing(self) -> Standing:
        """Whether the exchange goes on. Errors: `ChainContradiction`, `ChainUnreachable`."""
        now_s = max(read_block(self.web3).time_s, int(time.time()))  # blocks may be rare
        number, *_, rollup_s = self._view(LAST_ROLLUP)
        stoppable_s, entry = rollup_s + self._view("silence_s()(uint256)"), 0
        waiting = [item.index for item in self._rebuild.waiting if item.kind != DEPOSIT_KIND]
        if waiting:
            entry = waiting[0]  # the oldest: with it the vault stops for either reason
            stoppable_s = min(stoppable_s, self._overdue_s(entry))
        stop_data = calldata("stop(uint256)", entry)
        standing = Standing(self._view("stopped()(bool)"), stoppable_s, now_s, stop_data)
        if not self._rebuild.finality.guard:
            return standing
        standing = replace(standing, payable_s=self._rebuild.finality.final_s(number))
        if not standing.stopped:
            return self._with_grace(standing, entry)
        if (losses := self.losses()) is None:
            return standing
        until_s = losses.charges_until_s if any(map(losses.overpaid, self.all_tokens())) else 0
        return replace(standing, payable_s=max(standing.payable_s, until_s), dropped=losses.dropped)

    def _with_grace(self, standing: Standing, oldest: int) -> Standing:
        """Add the grace period, if the vault has one.

        The owner's overdue request is announced in place of the `oldest` one. Otherwise validators
        could gain a grace period with each request before it.
        """
        grace_s = self._view("grace_s()(uint256)")
        if not (grace_s or self._view("blocks_min()(uint256)")):
            return standing
        requests = (one for one in self._rebuild.waiting if one.kind != DEPOSIT_KIND)
        own = next((one.index for one in requests if one.account == self.owner), oldest)
        entry = own if own != oldest and standing.now_s > self._overdue_s(own) else oldest
        ends = {one: self._view("stoppable_from(uint256)(uint256)", one) for one in {oldest, entry}}
        announceable_s = standing.stoppable_s if ends[entry] == GRACE_NOT_BEGUN else None
        if announceable_s is not None:
            ends[entry] = max(announceable_s, standing.now_s) + grace_s + 1
        first = min(ends, key=ends.__getitem__)
        return replace(
            standing,
            stoppable_s=ends[first] - 1,
            stop_data=calldata("stop(uint256)", first),
            announce_data=calldata("announce(uint256)", entry),
            announceable_s=announceable_s,
        )

    def _overdue_s(self, entry: int) -> int:
        requested_s = self._view("request_time(uint256)(uint256)", entry)
        return int(requested_s + self._view("deadline_s()(uint256)"))

    def losses(self) -> Losses | None:
        """None unless a guard has dropped rollup blocks. Errors: those of `standing`."""
        guard = self._rebuild.finality.guard
        if guard and (dropped := self._view("disputed()(uint256)")):
            return Losses(self.web3, self._vault, guard, dropped)
        return None

    def recoveries(self, accounts: Sequence[bytes]) -> Iterator[Payment]:
        """Their parts of what was deducted from others after their own payments.

        Errors: those of `standing`.
        """
        if losses := self.losses():
            for account, token in product(dict.fromkeys(accounts), self.all_tokens()):
                if units := losses.due(account, token):
                    yield Payment("collect", RECOVERED, token, units, collect_call(account, token))

    def answer_due_s(self) -> int:
        """Until when a request of now must be answered, in seconds since 1970."""
        return read_block(self.web3).time_s + int(self._view("deadline_s()(uint256)"))

    def payments(self, offering: tuple[EvmKey, int] | None = None) -> Iterator[Payment]:
        """What the owner has not been paid yet, by what `follow` has read.

        Withdrawals come last, the largest of each token first: anybody can send the owner some that
        are worth less than the gas. `offering` are the owner's key and the part of each exit, in
        parts per million, that goes to its sender; refunds and claims have no fee that the owner
        could choose now.
        Errors: `ChainContradiction`, `ChainUnreachable`.
        """
        exits = self.balance_exits(self.owner, offering) if self.owner else ()
        for payment in chain(exits, self._refunds(), claims_of(self._rebuild.unpaid())):
            # Until it is dropped, a forged rollup block can name any token.
            if payment.token in self.tokens([payment.token]) or not self._rebuild.finality.guard:
                yield payment

    def unpaid(self, calls: Iterable[bytes]) -> list[Payment]:
        """The owner's unpaid payments among saved calls, in the order of `payments`.

        It needs no logs, and checks no proofs. Errors: those of `payments`.
        """
        found = [read_payment(data) for data in dict.fromkeys(calls) if self._is_owed(data)]
        tokens = self.tokens(one.token for one in found)
        found = [one for one in found if one.token in tokens]
        claims = by_priority(one for one in found if one.way == "claim")
        return [one for one in found if one.way != "claim"] + claims

    def _is_owed(self, data: bytes) -> bool:
        if found := arguments(CLAIM, data):
            number, index, payee, *_ = found
            if number > self._view(VAULT_HEAD)[2]:  # dropped since the call was saved
                return False
            is_paid = self._view("is_claimed(uint256,uint256)(bool)", number, index)
        elif found := arguments(EXIT, data):
            index, payee, _, token, _ = found
            is_paid = self._view("is_exited(uint256,uint256)(bool)", index, token)
        elif found := arguments(REFUND, data):
            index, account, *_ = found
            return self._is_refundable(index, bytes.fromhex(account[2:]))
        else:
            return False
        return bytes.fromhex(payee[2:]) == self.owner and not is_paid

    def _is_refundable(self, index: int, account: bytes) -> bool:
        """Whether the owner has paid for a deposit to this account, and has not got it back."""
        payer = bytes.fromhex(self._view("payer(uint256)(address)", index)[2:])
        receiver = account if payer == _NOBODY else payer
        return receiver == self.owner and not self._view("is_refunded(uint256)(bool)", index)

    def balance_exits(
        self, owner: bytes, offering: tuple[EvmKey, int] | None = None
    ) -> Iterator[Payment]:
        """The unpaid balances of any owner's accounts; see `payments`."""
        for index in self.balances.of_owner(owner):
            _, held = self.balances.leaf(index)
            proof = self.balances.proof(index)
            for token, units in enumerate(held):
                if units and not self._view("is_exited(uint256,uint256)(bool)", index, token):
                    arguments = index, checksum_address(owner), held, token, proof
                    data, fee = calldata(EXIT, *arguments), 0
                    if offering is not None:
                        key, ppm = offering
                        fee = units * ppm // PPM
                        offer = self._separator, index, token, fee
                        signature = key.sign(EXIT_OFFER.digest(*offer))
                        data = calldata(EXIT_WITH_FEE, *arguments, fee, signature)
                    yield Payment("exit", f"account {index}", token, units, data, fee)

    def _refunds(self) -> Iterator[Payment]:
        for entry in self._rebuild.waiting:
            if entry.kind == DEPOSIT_KIND and self._is_refundable(entry.index, entry.account):
                data = calldata(
                    REFUND,
                    entry.index,
                    checksum_address(entry.account),
                    entry.token,
                    entry.units,
                )
                yield Payment("refund", f"deposit {entry.index}", entry.token, entry.units, data)

    def _view(self, function: str, *arguments: Any) -> Any:
        return view(self.web3, self._vault, function, *arguments)


def claims_of(payouts: Iterable[Payout]) -> Iterator[Payment]:
    """The payments of these withdrawals, the largest of each token first."""
    for one in by_priority(payouts):
        leaf = one.number, one.index, checksum_address(one.account), one.token, one.units
        data = calldata(CLAIM, *leaf, one.fee, one.proof)
        source = f"withdrawal {one.index} of rollup block {one.number}"
        yield Payment("claim", source, one.token, one.units, data, one.fee)


def read_payment(data: bytes) -> Payment:
    """The payment that a call makes, regardless of its author.

    Errors: `PaymentUnknown` for any other call: it might do something else with the sender's money.
    """
    if found := arguments(CLAIM, data):
        number, index, _, token, units, fee, _ = found
        source = f"withdrawal {index} of rollup block {number}"
        return Payment("claim", source, token, units, data, min(fee, units // 2))
    if found := arguments(EXIT_WITH_FEE, data) or arguments(EXIT, data):
        index, _, held, token, _, *offered = found
        units = held[token] if token < len(held) else 0
        fee = min(offered[0], units // 2) if offered else 0
        return Payment("exit", f"account {index}", token, units, data, fee)
    if found := arguments(REFUND, data):
        index, _, token, units = found
        return Payment("refund", f"deposit {index}", token, units, data)
    raise PaymentUnknown


def read_offered(data: bytes, pool: bytes) -> Payment:
    """The same for a call that may be one of the vault's `pool`."""
    if found := arguments(TAKE, data):
        (token, units, *_), recipient, fee, *_ = found
        where = pool, bytes.fromhex(recipient[2:])
        return Payment("notes", NOTES, token, units, data, min(fee, units), *where)
    if arguments(OPEN, data):
        return Payment("open", OPENING, 0, 0, data, to=pool)
    return read_payment(data)
