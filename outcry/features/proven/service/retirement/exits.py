"""Pays the owners of a state that has a successor. The contract knows who is paid already."""

from collections import Counter
from typing import Final

import structlog
import trio

from outcry.features.proven.rules.succession import EarlierState
from outcry.features.proven.service.duties.calls import ValidatorCalls
from outcry.features.proven.service.duties.faults import GasReserved
from outcry.features.proven.service.duties.health import DutyHealth
from outcry.features.proven.service.duties.operation import mirror_setup, open_quorum
from outcry.features.proven.service.duties.proving import ValidatorProvers
from outcry.features.proven.service.duties.sending import RESERVED_ROLLUPS_MIN, gas_accounts
from outcry.features.proven.service.duties.worker import MirrorWorker, StateMirror, open_worker
from outcry.features.proven.service.retirement.closing import StateClosing
from outcry.features.proven.service.retirement.payments import LastPayment, shares_in_turn
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PATH_GAS
from outcry.node.node import Node
from outcry.primitives.evm.gas import gas_limit
from outcry.primitives.runtime.threads import in_thread
from outcry.settlement.faults import TransactionReverted

log = structlog.get_logger(__name__)

EXIT_GAS_MAX: Final = 1_000_000  # a more expensive payment is left to its owner
REFUND_GAS_MAX: Final = 200_000  # likewise for a deposit, which needs no proof
FAILED_CALLS_MAX: Final = 8  # mined in one token; its further payments are left to their owners
SPARED_ROLLUPS_MIN: Final = 2 * RESERVED_ROLLUPS_MIN  # so exits wait before commits do: E888


class ExitSender:
    """Sends single payments, and remembers which have ended. Its methods block."""

    def __init__(self) -> None:
        self._ended, self._failures = set[LastPayment](), Counter[int]()

    def is_due(self, state: StateContract, payment: LastPayment) -> bool:
        """Whether a payment is unpaid, and has not been given up. Errors: `ChainFault`."""
        if payment in self._ended or self._failures[payment.token] >= FAILED_CALLS_MAX:
            return False
        if is_paid := _is_paid(state, payment):
            self._ended.add(payment)
        return not is_paid

    def send(self, state: StateContract, payment: LastPayment, call: StateCall) -> None:
        """Send a payment's call, unless it fails or takes too much gas. Errors: `ChainFault`."""
        is_sent, gas_max = False, EXIT_GAS_MAX if payment.entry is None else REFUND_GAS_MAX
        if payment.entry is None and not state.chain.deployment.needs_exit_key:
            gas_max += gas_limit(PATH_GAS)
        try:
            if (gas := state.chain.gas_of(call)) > gas_max:
                raise TransactionReverted(f"it takes {gas} gas")
            is_sent = True
            state.chain.send(call._replace(gas=gas))
        except TransactionReverted as fault:
            if not _is_paid(state, payment):
                self._failures[payment.token] += is_sent
                facts = payment._asdict()
                log.warning("proven_exit_left", state=state.number, **facts, why=fault.reason)
        self._ended.add(payment)


class EarlierExits:
    """One validator's work for one earlier state. After a failure, `run` goes on where it was."""

    def __init__(self, node: Node, earlier: EarlierState, health: DutyHealth) -> None:
        self._node, self._terms, self._health = node, earlier.terms, health
        self._sender = ExitSender()

    async def run(self) -> None:
        """Send all that is left. Errors: `ChainFault`, `GasReserved`, those of keys and worker."""
        node, location = self._node, self._terms.location
        assert node.anchor is not None, "the service runs only with a chain"
        await self._check_gas()
        async with open_quorum(node, location) as quorum:
            quorum.chain.share_sender(node.anchor.chain.sender)
            if quorum.chain.deployment.needs_exit_key:
                await ValidatorProvers(node.config, quorum.chain.plan.keys, self._health).exit_key()
            async with open_worker(mirror_setup(node, quorum, location)) as worker:
                await self._pay_all(quorum, worker)

    async def _pay_all(self, quorum: QuorumContract, worker: MirrorWorker) -> None:
        closing, calls = StateClosing(self._node, quorum.state), ValidatorCalls(quorum)
        fees = [one.fee_units for one in self._terms.tokens]
        while (due := await worker.call(StateMirror.last_payments, fees)) is None:
            await closing.step()  # a foreign block may still have to be reverted
        self._health.clear(self._terms.location)
        for share in shares_in_turn(due.exits, gas_accounts(self._node), calls.address):
            for payment in share:
                await self._pay(quorum.state, worker, payment)
            await trio.sleep(closing.turn_s)
        await closing.wait_turn()
        for number, payouts in due.payouts.items():
            await self._check_gas()
            await in_thread(calls.claim, number, payouts)
        await in_thread(calls.forward_fees, [one.token for one in self._terms.tokens])
        log.info("proven_exits_ended", state=quorum.state.number, payments=len(due.exits))

    async def _pay(self, state: StateContract, worker: MirrorWorker, payment: LastPayment) -> None:
        if not await in_thread(self._sender.is_due, state, payment):
            return
        await self._check_gas()
        account, token, units, entry = payment
        if entry is None:
            proof = await worker.call(StateMirror.exit_proof, account, token)
            call = state.exit(account, token, units, proof)
        else:
            call = state.refund(entry)
        await in_thread(self._sender.send, state, payment, call)

    async def _check_gas(self) -> None:
        account = self._node.gas_account
        assert account is not None, "a validator has one"
        if (rollups := (await account.look()).rollups) < SPARED_ROLLUPS_MIN:
            raise GasReserved(f"exits wait, because its gas pays for only {rollups} rollup blocks")


def _is_paid(state: StateContract, payment: LastPayment) -> bool:
    if payment.entry is None:
        return state.has_exited(payment.account, payment.token)
    return not state.entry(payment.entry)
