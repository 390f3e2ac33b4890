"""Following a network to its successor: out of the old vault, and into the new one.

    named = await successor(old)
    async with Trader.connect(named.node, wallet, evm=evm, network=named.network) as new:
        await move(old, new, Path("wallet.move"))

The money passes through the owner's own address on the chain. A file says how far it has come, so a
call that was interrupted can be repeated, and deposits nothing twice. Only a node names the
amounts, so no more is deposited than the chain shows that the wallet has gained.

ClientFault
  NoSuccessor     E197  no final rollup block names this successor
  MoveUnpaid      E198  the old vault has not paid yet
LocalFault
  MoveUnreadable  E199  the file of an interrupted move is damaged, or that of another move
"""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import msgspec

from outcry.answers.settlement import ClaimView
from outcry.client import amounts
from outcry.client.envelopes.proofs import counter_in
from outcry.client.evm.chain import BROKEN_TOKEN_FAULTS, COIN
from outcry.client.evm.rollups import RollupRoot, final_rollup, last_rollup, parts_of
from outcry.client.faults import ClientFault
from outcry.client.hooks import Staying
from outcry.client.store import RecordStore
from outcry.client.trader import Trader
from outcry.client.transport.polling import poll
from outcry.client.viewer import Viewer
from outcry.client.wallet import SCOPE_DEFAULT, Wallet
from outcry.exchange.types.successor import MOVED, Moving
from outcry.primitives.faults import LocalFault

PAID_DEADLINE_S: Final = 900.0  # then E198, and the same call goes on later


class NoSuccessor(ClientFault, code="E197"):
    """No final rollup block names this successor, or no node proves what it names."""

    advice = (
        "send no money there. If the vote is recent, repeat this after the next rollup block and "
        "its dispute window, or else ask another node"
    )


class MoveUnpaid(ClientFault, code="E198"):
    """The account is closed, and the old vault has not paid for it yet."""

    advice = "repeat the command after the next full rollup block and its dispute window"


class MoveUnreadable(LocalFault, code="E199"):
    """The file of an interrupted move is damaged, or belongs to another move."""

    advice = "delete it, and deposit what outcry wallet withdrawals shows: outcry wallet deposit"


@dataclass(frozen=True)
class Moved:
    """One token's payout from the old vault: the successor has `deposited`, and the wallet has
    `kept` what that does not take."""

    token: str
    deposited: str
    kept: str


class _Progress(msgspec.Struct):
    """Before the move, the withdrawals in `done` (rollup block, index) were paid, and the wallet
    `owned` so much of each token on the chain. `awaited` others come at least, once the account
    `is_closed`. They give the `parts`, of which the first ones are `deposited`."""

    successor: str
    done: set[tuple[int, int]]
    awaited: int
    owned: list[int | None]
    is_closed: bool = False
    parts: list[Moved] | None = None
    deposited: int = 0


def _unheard(_step: str) -> None:
    """Nobody wants to hear."""


async def successor(viewer: Trader) -> Moving | None:
    """The network that the vault's newest final rollup block names; None if it names none.

    Signatures would not do, since a node can pass off retired keys as the present validators.
    The wallet pins the successor beside its network.
    Errors: `NoSuccessor`, `NoChain`, `NetworkUnnamed`.
    """
    rpc = viewer.chain._rpc
    await viewer._pin.require()  # a false network would name a false successor
    last = await last_rollup(rpc, viewer.genesis.vault)
    final = last and await final_rollup(rpc, viewer.genesis, last)
    if last is None or final is None or (named := await _named_in(viewer, final)) is None:
        return None
    newest = await _named_in(viewer, last)
    if newest is None or (newest.network, newest.vault) != (named.network, named.vault):
        raise NoSuccessor("a rollup block that is not final yet names another successor")
    viewer._pin.accept(successor=named.network)
    return named


async def _named_in(viewer: Viewer, rollup: RollupRoot) -> Moving | None:
    """The successor in the state of a rollup block. Errors: `NoSuccessor`."""
    try:
        found = counter_in(await parts_of(viewer._nodes, viewer.network, rollup), MOVED)
    except ValueError as error:
        raise NoSuccessor(str(error)) from None
    return None if found is None else Moving(*found)


async def check_successor(old: Trader, new: Viewer) -> Moving:
    """Return the `successor` of `old`, which must be `new`. Errors: those of `successor`."""
    named = await successor(old)
    if named is None or (named.network, named.vault) != (new.network, new.genesis.vault):
        raise NoSuccessor(f"no final rollup block names the network {new.network.hex()}")
    return named


async def staying(viewer: Viewer, wallet: Wallet) -> list[Staying]:
    """A wallet's money that a move leaves behind, such as loans and their collateral."""
    return [item for one in viewer._namespaces() for item in await one._staying(wallet)]


async def move(
    old: Trader,
    new: Trader,
    path: Path,
    on_step: Callable[[str], None] = _unheard,
    *,
    allow_unrecorded: bool = False,
) -> list[Moved]:
    """Close the wallet's account in `old`, and deposit in `new` what the vault pays for it.

    The file at `path` exists until that is done. If it cannot be written, the move stops with
    `RecordUnusable`. With `allow_unrecorded` it goes on, and also ignores a damaged file.
    Errors: `NoSuccessor` and `MoveUnreadable`, before anything is sent; `KeyStillNeeded`;
    `MoveUnpaid`; those of `close_account`, `claim` and `deposit`.
    """
    named = await check_successor(old, new)
    store = replace(RecordStore.of_files(path.parent), allow_unrecorded=allow_unrecorded)
    progress = _resumed(store, path.name, named) or await _begun(old, named)
    if not progress.is_closed:
        on_step("closing the account")
        store.put(path.name, progress)
        await old._prepare_closing(on_step)
        closing = await old._with_scope(SCOPE_DEFAULT)
        await old.confirm(await closing.close_account())
        progress.is_closed = True
        store.put(path.name, progress)
    if progress.parts is None:
        on_step("waiting until the old vault pays")
        withdrawals = await _claim(old, await _payable(old, progress), on_step)
        arrived = await _arrived(old, withdrawals, progress.owned)
        progress.parts = [_split(old, new, *paid) for paid in arrived.items() if paid[1]]
        store.put(path.name, progress)
    for part in progress.parts[progress.deposited :]:
        sent = None
        if part.deposited:
            on_step(f"depositing {part.deposited} {part.token}")
            sent = await new.deposit(part.token, part.deposited, until_credited=True)
        progress.deposited += 1
        store.put(path.name, progress)
        if sent is not None:
            await new.wait_credited(sent)
    store.remove(path.name)
    return progress.parts


async def _begun(old: Trader, named: Moving) -> _Progress:
    owned = [await _owned(old, token) for token in old.known_tokens]
    paid = {
        (item.rollup, item.index)
        for item in await old.withdrawals(later=True)
        if item.state == "paid" or await old.chain.is_claimed(item.rollup, item.index)
    }
    held = {item.token for one in await old.accounts() for item in one.all_balances if item.free}
    return _Progress(named.network.hex(), paid, len(held), owned)


async def _owned(old: Trader, token: int) -> int | None:
    """The wallet's balance on the chain; None if a later token's contract does not show it."""
    try:
        return await old.chain.token_balance(token)
    except BROKEN_TOKEN_FAULTS:
        if token not in old.known_tokens.later:
            raise
        return None


def _resumed(store: RecordStore, key: str, named: Moving) -> _Progress | None:
    """What an interrupted move has left, if there was one. Errors: `MoveUnreadable`."""
    progress = store.raising(MoveUnreadable).get(key, _Progress)
    if progress and progress.successor != named.network.hex():
        raise MoveUnreadable(f"{store.path(key)} belongs to a move to another network")
    return progress


async def _payable(old: Trader, progress: _Progress) -> list[ClaimView]:
    """The withdrawals that are left, once the vault can pay them all. Errors: `MoveUnpaid`."""

    async def ask() -> list[ClaimView] | None:
        waiting = (await old.account(old.address)).waiting_withdrawals
        found = await old.withdrawals(later=True)
        left = [item for item in found if (item.rollup, item.index) not in progress.done]
        are_final = all(item.state in ("payable", "paid") for item in left)
        return left if are_final and not waiting and len(left) >= progress.awaited else None

    withdrawals = await poll(ask, PAID_DEADLINE_S)
    if withdrawals is None:
        raise MoveUnpaid(f"the old vault has not paid after {PAID_DEADLINE_S:.0f} s")
    return withdrawals


async def _claim(
    old: Trader, withdrawals: list[ClaimView], on_step: Callable[[str], None]
) -> list[ClaimView]:
    """Claim all; those that are paid then. Anybody can pay the account a broken later token."""
    await old.claim()
    for item in withdrawals:
        is_early = item.final_ms and item.token < len(old.genesis.contracts)
        if is_early and not await old.chain.is_claimed(item.rollup, item.index):
            raise MoveUnpaid("the old vault's allowance is used up, so it pays after its window")
    try:
        await old.claim(later=True)
    except BROKEN_TOKEN_FAULTS:
        on_step("the old vault cannot pay a later token now; repeat that with: outcry wallet claim")
        return [
            item
            for item in withdrawals
            if item.token < len(old.genesis.contracts)
            or await old.chain.is_claimed(item.rollup, item.index)
        ]
    return withdrawals


async def _arrived(
    old: Trader, withdrawals: list[ClaimView], owned: list[int | None]
) -> dict[int, int]:
    """The units that these have brought the wallet, by token. Gas has taken some of the coin.

    Errors: `MoveUnpaid`.
    """
    reported: Counter[int] = Counter()
    for withdrawal in withdrawals:
        reported[withdrawal.token] += withdrawal.units - withdrawal.fee
    arrived = {}
    for (number, contract), before in zip(old.known_tokens.contracts.items(), owned, strict=False):
        if before is None or (now := await _owned(old, number)) is None:
            continue
        gained = max(0, now - before) // contract.scale
        if gained < reported[number] and contract.address != COIN:
            token = old.known_tokens[number]
            raise MoveUnpaid(
                f"the node says that the vault has paid {amounts.text(reported[number], token)} "
                f"{token.symbol}, and the wallet has gained {amounts.text(gained, token)}; ask "
                "another node, or if you have spent some, deposit the rest: outcry wallet deposit"
            )
        arrived[number] = min(gained, reported[number])
    return arrived


def _split(old: Trader, new: Trader, number: int, units: int) -> Moved:
    """What the successor takes of a token's units: whole ones of the same contract."""
    contract, token = old.known_tokens.contracts[number], old.known_tokens[number]
    for there, known in zip(
        new.known_tokens.contracts.values(), new.known_tokens.values(), strict=True
    ):
        taken, rest = divmod(units * contract.scale, there.scale)
        if there.address == contract.address and taken:
            kept = amounts.text(rest // contract.scale, token) if rest else ""
            return Moved(known.symbol, amounts.text(taken, known), kept)
    return Moved(token.symbol, "", amounts.text(units, token))
