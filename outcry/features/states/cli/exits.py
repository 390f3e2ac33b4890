"""The emergency exit of a wallet's money in proven states, for `outcry exit` and its kit."""

import time
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, Final

from outcry.cli.exits.cost import Cost
from outcry.cli.exits.holdings import REPEAT, ExitRequest, Holdings, Row
from outcry.cli.exits.vault import UNSENT
from outcry.cli.options import chain_endpoints
from outcry.cli.output import progress, say
from outcry.features.states.cli.holder_options import following
from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.exits import ExitStep, StateExit
from outcry.features.states.holder.faults import ExitKeyMissing, StateFolderUnusable
from outcry.features.states.holder.folder import KeptState, StateFolder, damaged_states, kept_states
from outcry.features.states.holder.follower import WalletFollower
from outcry.features.states.holder.payments import ExitPayment
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.quorum import follows_vault
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PATH_GAS
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.human_text import harmless
from outcry.settlement import Exits
from outcry.settlement.faults import ChainFault, TransactionRefused
from outcry.settlement.tables.fetching import read_file

KIT_WALLET: Final = "proven"  # a kit keeps states as a wallet of this name would
KIT_SNAPSHOT_S: Final = 3_600  # a kit's snapshot is replaced at this age
# With an ordinary token and a small block, at the prices of Prague.
STATE_GAS: Final = {"claimed": 150_000, "forced": 150_000, "exited": 370_000, "refunded": 120_000}
CLOSING_GAS: Final = 100_000
REVERTING_GAS: Final = 250_000  # with the claim of the sender's share of the bond


class StateHoldings(Holdings):
    """A wallet's money in one state. While that is open, its balances need `--force`."""

    def __init__(self, request: ExitRequest, kept: KeptState, owner: StateOwner) -> None:
        super().__init__(request)
        self.name, self._kept, self._owner = _name(kept), kept, owner
        in_kit = StateFolder.of_kept(request.kit / KIT_WALLET, kept)
        self._exit = StateExit(
            owner,
            owner.wallet.address,
            in_kit.kept_key(owner.state.chain.plan.keys.exit),
            takes_dust=request.takes_dust,
            may_force=request.may_force,
        )
        wanted, self._dust = self._exit.owed()
        self._outcomes = [(payment, dict(UNSENT)) for payment in wanted]
        self._follows_vault = follows_vault(owner.state, request.exits.deployment.vault_bytes)
        self._can_close, self._wait = self._exit.can_close(), ""

    def cost(self) -> Cost:
        payments, history = [payment for payment, _ in self._outcomes], self._owner.history
        if payments and self._has_ended():
            gas = sum(STATE_GAS[payment.kind] for payment in payments)
            if not self._kept.deployment.needs_exit_key:
                gas += PATH_GAS * sum(payment.kind == "exited" for payment in payments)
            gas += 0 if history.is_closed else CLOSING_GAS
            return Cost(gas + (REVERTING_GAS if history.pending else 0))
        claims = sum(payment.kind == "claimed" for payment in payments)
        places = {(one.account, one.token) for one in payments if one.kind != "claimed"}
        forced = len(places) if self._request.may_force else 0
        gas = claims * STATE_GAS["claimed"] + forced * STATE_GAS["forced"]
        return Cost(gas, forced * self._owner.state.standing().fee)

    def take_out(self) -> None:
        try:
            with progress(f"leaving {self.name}"):
                for step in self._exit.steps():
                    self._record(step)
        except ExitKeyMissing as fault:
            fault.advice = f"use a kit that has it, or: {self._state_exit()} --exit-key FILE"
            raise

    def rows(self) -> list[Row]:
        return [self._row(payment) | outcome for payment, outcome in self._outcomes]

    def dust(self) -> list[Row]:
        return list(map(self._row, self._dust))

    def advice(self) -> str:
        if not (self._has_ended() or self._request.may_force):
            return "the state is open. To demand this money through its contract, add --force"
        return f"{self._wait}, and then {REPEAT}" if self._wait else REPEAT

    def has_pending_money(self) -> bool:
        return self._exit.has_pending_money()

    def _has_ended(self) -> bool:
        is_ending = self._can_close or (self._follows_vault and self._request.has_ended)
        return is_ending or self._owner.history.is_closed

    def _record(self, step: ExitStep) -> None:
        if isinstance(step.fault, TransactionRefused):
            self._request.fail(self.name, step.fault)
        if step.kind == "waiting" and step.until_s:
            self._wait = step.text
        elif step.payment and step.payment.kind != "forced":
            self._outcome_of(step.payment).update(self._result(step, step.payment.token))
        elif step.kind not in ("skipped", "waiting"):
            say(harmless(f"{self.name}: {step.text}"))

    def _result(self, step: ExitStep, token: int) -> dict[str, Any]:
        if step.tx:
            return {"tx": "0x" + step.tx.hex(), "refused": None}
        too_expensive = f"it needs too much gas. To insist: {self._state_exit()} --token {token}"
        return {"refused": step.fault.told()[0] if step.fault else too_expensive}

    def _outcome_of(self, payment: ExitPayment) -> dict[str, Any]:
        """The outcome of an equal payment that is unpaid, or a new one if the state has changed."""
        for owed, outcome in self._outcomes:
            if owed._replace(call=payment.call) == payment and not outcome["tx"]:
                return outcome
        self._outcomes.append((payment, outcome := dict(UNSENT)))
        return outcome

    def _row(self, payment: ExitPayment) -> Row:
        tokens, token = self._owner.tokens, payment.token
        return {
            "amount": tokens.amount(token, payment.units),
            "token": tokens.name(token),
            "from": f"account {payment.account} of proven state {self._kept.number}",
            "contract": _contract(self._kept),
        }

    def _state_exit(self) -> str:
        return f"outcry state exit --contract {_contract(self._kept)} --state {self._kept.number}"


def find_states(request: ExitRequest) -> Iterator[Holdings]:
    """The wallet's money in each state on the vault's chain that it has kept, or the kit names.

    A kit may be anybody's, so contracts that only the kit names are verified.
    """
    store, kit = request.wallet.store("states"), request.kit / KIT_WALLET
    known = {kept.place: kept for kept in (*kept_states(kit), *kept_states(store))}
    readable = {StateFolder.of_kept(store, kept).path.name for kept in known.values()}
    for path in (*damaged_states(kit), *damaged_states(store)):
        if path.name not in readable:
            advice = "restore it, or give its contract and number to outcry state exit"
            request.fail(str(path), StateFolderUnusable(f"its state.json is damaged; {advice}"))
    for place, kept in known.items():
        if kept.deployment.chain_id != request.exits.deployment.chain_id:
            continue
        with request.attempt(_name(kept)):
            owner = StateOwner.connect(
                chain_endpoints(request.rpc), place, request.wallet.evm, store
            )
            request.connections.enter_context(owner.state.chain)
            owner.follower.sources.append(
                partial(read_file, StateFolder.of_kept(kit, kept).snapshot)
            )
            with following(owner.follower) as on_progress:
                history = owner.sync(on_progress)
            if history.accounts_of(owner.wallet.address):
                yield StateHoldings(request, kept, owner)


def keep_states(exits: Exits, wallet: Path, kit: Path) -> None:
    """Put the address, any exit key and a snapshot of each of the wallet's states into the `kit`.

    Errors: `StateFolderUnusable`, OSError.
    """
    for path in damaged_states(wallet):
        say(f"the kit may lack a proven state: {path / 'state.json'} is damaged; restore it")
    for kept in kept_states(wallet):
        if kept.deployment.chain_id == exits.deployment.chain_id:
            copy = StateFolder.of_kept(kit / KIT_WALLET, kept)
            if not copy.copy_from(StateFolder.of_kept(wallet, kept), kept):
                say(f"the kit has no exit key for {_name(kept)}; a deposit there fetches it")
            try:
                _keep_snapshot(exits, kept, StateFolder.of_kept(wallet, kept), copy)
            except ChainFault as fault:
                say(f"the kit has no new snapshot of {_name(kept)}: {fault.told()[0]}")


def _keep_snapshot(exits: Exits, kept: KeptState, own: StateFolder, kit: StateFolder) -> None:
    with suppress(FileNotFoundError):
        if 0 <= time.time() - kit.snapshot.stat().st_mtime < KIT_SNAPSHOT_S:
            return
    with StatesChain(exits.urls, kept.deployment) as chain:
        follower = WalletFollower(StateContract(chain, kept.number), own)
        follower.sources.append(partial(read_file, kit.snapshot))
        with following(follower) as on_progress:
            history = follower.sync(on_progress)
        follower.prune(history.final, history.accounts_of(exits.owner or b""))
        kit.store.write(kit.snapshot.name, follower.export())


def _contract(kept: KeptState) -> str:
    return checksum_address(kept.deployment.address())


def _name(kept: KeptState) -> str:
    return f"proven state {kept.number} of {_contract(kept)}"
