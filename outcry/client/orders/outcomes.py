"""The outcome of envelopes that a trader has sent.

An outcome is reported as it is. If a node fails while it is asked something about the outcome, the
outcome still stands: no fault of that question takes its place.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial

import trio

from outcry.client import faults
from outcry.client.envelopes.ids import envelope_id
from outcry.client.envelopes.intents import Intent
from outcry.client.envelopes.meanings import reason
from outcry.client.envelopes.proofs import ProvenAccount
from outcry.client.envelopes.refusals import (
    FUNDS,
    KEY,
    Need,
    Removable,
    advice_for,
    authorizing,
    elsewhere,
    funds_text,
    need_of,
    order_of,
    subaccount_option,
)
from outcry.client.envelopes.submission import EXECUTED, NONCE_USED, Submission
from outcry.client.hooks import Hooks
from outcry.client.logs import get_logger
from outcry.client.orders.joined import is_joined, own_orders, own_status
from outcry.client.orders.renewal import Renewing
from outcry.client.orders.results import OrderResult, PlacedOrder
from outcry.client.orders.unfilled import CODES, is_from, left_unfilled
from outcry.client.transport.pages import back_to
from outcry.client.transport.polling import POLL_S_MAX, poll
from outcry.client.views import EnvelopeView, OrderView
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import Action, Cancel, CancelClient, Replace
from outcry.exchange.types.faults import UnknownOrder
from outcry.exchange.types.subaccounts import subaccount_address

log = get_logger(__name__)

EXECUTED_DEADLINE_S = 30.0  # then `NotExecuted`
HEARD_DEADLINE_S = 600.0  # the deadline for what has to become old on the EVM chain first
HELD_MS = 1_000  # a node may wait so long for an envelope's block, before it answers
SPREAD_AFTER_S = 5.0  # without an outcome: all nodes are given the envelope, again and again
PROOF_ATTEMPTS_MAX = 3  # requests for a proof of a payment or a revocation; then `OutcomeUnknown`
EXPLAINED_DEADLINE_S = 5.0  # to look up why an action was rejected; then its code has to do

_REJECTED = "rejected"
_ENDED = EXECUTED | {_REJECTED}
_NOT_FOUND, _TOO_MANY = 404, 429


class Outcomes(Renewing):
    """The methods of `Trader` that wait for an account's envelopes to be executed."""

    address: bytes
    _number: int
    _is_insisting: bool

    async def confirm(
        self, sent: Submission | bytes | str, *, deadline_s: float | None = None
    ) -> EnvelopeView:
        """Wait until an envelope has been executed, and check that every action succeeded.

        If a market order is only partly filled within its limit, a warning is logged.

        Errors: `OrderRejected` with the code of the first rejected action, or with E209 if a market
        order has filled nothing; any error from `wait_executed`.
        """
        given = sent if is_joined(sent) else id_of(sent)
        done = await self.wait_executed(given, deadline_s=deadline_s)
        if done.rejections:
            raise await self._rejection(sent, done)
        if done.unfilled:
            await self._check_filled(sent, done)
        return done

    async def _check_filled(self, given: Submission | bytes | str, done: EnvelopeView) -> None:
        """Report the market orders of a call that their limits have stopped."""
        markets = self._limits.market_orders(actions := self._actions_of(given))
        if not markets:
            return
        placed = []
        with trio.move_on_after(EXPLAINED_DEADLINE_S), suppress(faults.ClientFault):
            placed = await self._placed_anywhere(given, done)
        empty = []
        for position, signed in markets.items():
            grid = self.grid(self._known[signed.market].symbol)
            order = next((it for it in placed if is_from(self.grid(it.market), it, signed)), None)
            if order is None:
                continue
            placed.remove(order)
            if order.status in CODES:
                self._limits.signed.forget()  # the price may have moved
                if order.filled:
                    log.warning("partly_filled", remark="; ".join(left_unfilled(grid, order)))
                else:
                    empty.append((position, CODES[order.status], left_unfilled(grid, order)))
        if empty:
            _, code, told = empty[0]
            fault = faults.OrderRejected(code, *told, [one[:2] for one in empty])
            raise _with_others(fault, len(actions))

    async def _placed_anywhere(
        self, given: Submission | bytes | str, done: EnvelopeView
    ) -> list[OrderView]:
        """`placed_by`, also for an order with isolated margin, which a subaccount has."""
        if placed := await self.placed_by(given):
            return placed
        for number in await self._other_numbers():
            address = subaccount_address(self.network, self.wallet.account, number)
            orders = await self.account_orders(address, closed=True)
            placed += [order for order in reversed(orders) if order.envelope == done.id]
        return placed

    def _actions_of(self, given: Submission | bytes | str) -> Sequence[Action]:
        """The actions of a call; none if they were not sent from here lately."""
        if is_joined(given):
            return given.joined[given.first : given.first + given.actions]
        sent = self._submitter.lately.find(self._submitter.lately.newest(id_of(given)))
        return sent.actions if sent else ()

    async def wait_executed(
        self, identity: Submission | bytes | str, *, deadline_s: float | None = None
    ) -> EnvelopeView:
        """Wait until an envelope has been executed, even if some of its actions were rejected.

        A payment to somebody else, or a revocation, counts only once a signed state shows it.

        Errors: `RefusedByNode` if the whole envelope was rejected; `OutcomeUnknown` if a node says
        that its nonce is used, or lacks that proof; `NotExecuted` after `deadline_s` seconds, which
        defaults to 30, or to 600 for a trader from `through_vault`.
        """
        return own_status(identity, await self._executed(identity, deadline_s))

    async def _executed(
        self, given: Submission | bytes | str, deadline_s: float | None
    ) -> EnvelopeView:
        """`wait_executed`, with the status of the whole envelope."""
        usual_s = HEARD_DEADLINE_S if self._is_insisting else EXECUTED_DEADLINE_S
        until = trio.current_time() + (usual_s if deadline_s is None else deadline_s)
        intent = self._intent_of(given)
        try:
            if intent is None:
                return self._accepted(await self._ended(id_of(given), until), None)
            found = self._accepted(await self._turn_of(intent, until), intent)
            if intent.is_shown_by is not None and not found.rejections:
                await self._prove(intent, intent.is_shown_by)
                intent.is_shown_by = None
        except (faults.NotExecuted, faults.OutcomeUnknown) as fault:
            fault.sent = given if is_joined(given) else fault.sent
            raise
        return found

    def _intent_of(self, sent: Submission | bytes | str) -> Intent | None:
        return self._submitter.lately.find(id_of(sent))

    async def _turn_of(self, intent: Intent, until: float) -> EnvelopeView:
        """The status of an intent's envelope that was executed, or else of its last one.

        Errors: `NotExecuted`; those of `Submitter.sign_again`.
        """
        while True:
            identity = intent.current
            found = await self._ended(identity, until)
            if found.state != _REJECTED:
                return found
            other, shown = await intent.by.status_of(intent)
            if shown is not None and shown.state in EXECUTED:
                intent.current = other
                return shown
            if found.code != NONCE_USED:
                return found
            await intent.by.sign_again(intent, identity)

    def _accepted(self, found: EnvelopeView, intent: Intent | None) -> EnvelopeView:
        """A status, unless the whole envelope was rejected. Errors: `RefusedByNode`."""
        if found.state != _REJECTED:
            return found
        why, advice = reason(found, found.code)
        if found.code == KEY and intent is not None and not self.acts_for_others:
            advice = authorizing(intent.actions, self.key)
        raise faults.RefusedByNode(found.code, f"refused when its turn came: {why}", advice)

    async def _prove(self, intent: Intent, is_shown_by: Callable[[ProvenAccount], bool]) -> None:
        """Raise `OutcomeUnknown` unless a signed state of the owner shows an intent's effect."""
        why = "the state that the validators have signed does not show it"
        for attempt in range(PROOF_ATTEMPTS_MAX):
            await trio.sleep(attempt * POLL_S_MAX)
            try:
                if is_shown_by(await self._proofs.owner_of(intent.by.holder)):
                    return
            except faults.ClientFault as fault:
                why = f"the node calls it executed, but gives no proof: {fault.code}"
            self._nodes.demote(self._nodes.endpoints[0])
        raise faults.OutcomeUnknown(intent.current, why)

    async def _ended(self, identity: bytes, until: float) -> EnvelopeView:
        """An envelope that has had its turn. Errors: `NotExecuted`."""
        pipeline, sent = self._submitter.pipeline, self._submitter.lately.find(identity)
        if pipeline is None or sent is None:
            return await self._poll_ended(identity, until - trio.current_time())
        pushed = await pipeline.outcome(identity, until)
        if pushed is not None and pushed.state in _ENDED:
            return pushed
        with trio.move_on_at(until):
            async with sent.polling:
                if sent.outcome is None or sent.outcome[0] != identity:
                    sent.outcome = identity, await self._poll_ended(identity, math.inf)
                return sent.outcome[1]
        raise faults.NotExecuted(identity, "without an outcome")

    async def _poll_ended(self, identity: bytes, deadline_s: float) -> EnvelopeView:
        """`_ended`, by asking again and again.

        The first request for an envelope from here waits at the node, and is usually the only one.
        """
        has_time = deadline_s > 2 * HELD_MS / 1_000
        may_hold = has_time and self._submitter.lately.find(identity) is not None
        state, spread_at = "unknown to the node", trio.current_time() + SPREAD_AFTER_S

        async def ask() -> EnvelopeView | None:
            nonlocal state, spread_at, may_hold
            if may_hold:
                may_hold = False
                if held := await self._held_outcome(identity):
                    return held
            if trio.current_time() > spread_at:
                await self._submitter.spread(identity)
                spread_at = trio.current_time() + SPREAD_AFTER_S
            try:
                found = await self.envelope(identity)
            except faults.NodeUnreachable:
                state = "unknown, as no node answers"
                return None
            except (faults.NodeMisbehaved, faults.RefusedByNode) as fault:
                if isinstance(fault, faults.NodeMisbehaved) or fault.status == _TOO_MANY:
                    state = f"unknown, as the node does not tell ({fault.code})"
                elif fault.status != _NOT_FOUND:
                    raise
                return None
            state = found.state
            return found if state in _ENDED else None

        found = await poll(ask, max(deadline_s, 0))
        if found is None:
            raise faults.NotExecuted(identity, state)
        return found

    async def _held_outcome(self, identity: bytes) -> EnvelopeView | None:
        """An outcome for which the node waits; None leaves it, and every fault, to the polls."""
        with suppress(trio.WouldBlock, faults.ClientFault):
            self._nodes.held.acquire_nowait()
            try:
                found = await self.envelope(identity, wait_ms=HELD_MS)
            finally:
                self._nodes.held.release()
            return found if found.state in _ENDED else None
        return None

    @staticmethod
    def check_actions(executed: EnvelopeView, actions: int = 0) -> None:
        """Raise `RefusedByNode` for the first rejected action of an executed envelope.

        Prefer `confirm`, which gives a more detailed error message.
        """
        for position, code in executed.rejections:
            why, advice = reason(executed, code)
            which = "" if actions == 1 else f"action {position + 1} was "
            raise faults.RefusedByNode(code, f"{which}refused when its turn came: {why}", advice)

    async def placed_by(self, identity: Submission | bytes | str) -> list[OrderView]:
        """Return the orders that an executed envelope placed."""
        sent, identity = identity, self._submitter.lately.newest(id_of(identity))
        try:
            status = await self.envelope(identity)
            height, rejections = status.height, status.rejections
        except faults.RefusedByNode as fault:
            if fault.status != _NOT_FOUND or is_joined(sent):
                raise
            height, rejections = 0, []  # an order can be open for longer than its envelope is kept
        found = [] if height is None else await self._orders_back_to(height)
        orders = [order for order in reversed(found) if order.envelope == "0x" + identity.hex()]
        return own_orders(sent, orders, rejections, self._known)

    async def _orders_back_to(self, height: int) -> list[OrderView]:
        read = partial(self.account_orders, self.address, closed=True)
        return await back_to(height, self._nodes, read, lambda order: order.position)

    async def order_result(
        self, sent: Submission | bytes | str, *, deadline_s: float | None = None
    ) -> OrderResult:
        """Wait until an envelope has been executed, and return the outcome of its orders.

        In the result, `placed` lists each `order` with its `fills`, `average_price` and `fee`.
        `parents` lists the parent orders that are still running, and `waiting` the orders that are
        waiting for a trigger price or an entry order. `cancelled` lists older orders that
        self-trade prevention removed. `rejections` gives the index and error code of each rejected
        action.

        This method searches this account's history for the envelope. For an isolated order, call it
        on the trader returned by `perpetuals.holder_of_order`.

        Errors: any error from `wait_executed`.
        """
        done = await self._executed(sent, deadline_s)
        envelope, height = done.id, done.height or 0
        recent = await self._orders_back_to(height)
        orders = [order for order in reversed(recent) if order.envelope == envelope]
        orders = own_orders(sent, orders, done.rejections, self._known)
        fills = defaultdict(list)
        for market in sorted({order.market for order in orders if order.filled}):
            read_fills = partial(self.account_trades, self.address, market)
            for fill in await back_to(height, self._nodes, read_fills, lambda fill: fill.number):
                fills[fill.order].append(fill)
        parents = await self.account_parent_orders(self.address)
        waiting = await self.account_waiting_orders(self.address)
        times = {order.time_ms for order in orders}
        return OrderResult(
            placed=[PlacedOrder(order, fills[order.order]) for order in orders],
            parents=[order for order in parents if order.envelope == envelope],
            waiting=[order for order in waiting if order.envelope == envelope],
            cancelled=[
                order
                for order in recent
                if order.status == "self" and order not in orders and order.ended_ms in times
            ],
            rejections=own_status(sent, done).rejections,
        )

    async def _rejection(
        self, given: Submission | bytes | str, done: EnvelopeView
    ) -> faults.OrderRejected:
        """Why the first refused action of a call was, as far as it is known here which it is."""
        position, code = done.rejections[0]
        actions, count = self._actions_of(given), getattr(given, "actions", 0)
        why, advice = reason(done, code)
        if position < len(actions):
            with trio.move_on_after(EXPLAINED_DEADLINE_S), suppress(faults.ClientFault):
                why, advice = await self._explained(actions[position], code, done)
        which = "" if 1 in (count, len(actions)) else f"action {position + 1} was "
        message = f"{which}refused when its turn came: {why}"
        fault = faults.OrderRejected(code, message, advice, done.rejections)
        return _with_others(fault, len(actions))

    async def _explained(self, action: Action, code: str, done: EnvelopeView) -> tuple[str, str]:
        """Why an action was refused, and the command that helps."""
        for namespace in self._namespaces():
            if explanation := await namespace._explain(action, code):
                return explanation
        if code == FUNDS and (need := need_of(action, self._known)):
            return await self._shortfall(need.token, need.units, is_withdrawal=need.is_withdrawal)
        if code == UnknownOrder.code and (explanation := await self._open_elsewhere(action)):
            return explanation
        order = order_of(getattr(action, "order", action))
        market = self._known[order.market].symbol if order else ""
        why, advice = reason(done, code)
        whose = subaccount_option(self._number)
        return why, advice_for(code, advice, market, whose)

    async def _other_numbers(self) -> list[int]:
        """The numbers of the wallet's other accounts; none while it acts for another owner."""
        accounts = [] if self.acts_for_others else await self.accounts_of(self.wallet.account)
        return [one.subaccount for one in accounts if one.subaccount != self._number]

    async def _open_elsewhere(self, action: Action) -> tuple[str, str] | None:
        """The wallet's other account that has the order which an action names, and the advice."""
        if not isinstance(action, Cancel | CancelClient | Replace):
            return None
        wanted = action.client_id if isinstance(action, CancelClient) else action.order
        market = self._known[action.market].symbol
        read_open = partial(self.account_orders, limit=OPEN_ORDERS_PER_ACCOUNT_MAX)
        for number in await self._other_numbers():
            address = subaccount_address(self.network, self.wallet.account, number)
            for read in (read_open, self.account_waiting_orders, self.account_parent_orders):
                orders = await read(address)
                if any(it.market == market and wanted in (it.order, it.client_id) for it in orders):
                    name, advice = elsewhere(number)
                    return f"order {wanted!r} in {market} belongs to {name}", advice
        return None

    async def _find_removable(self, token: int, but: Hooks | None = None) -> Removable | None:
        """The tokens that a feature other than `but` can free at once."""
        for namespace in self._namespaces():
            if type(namespace) is not type(but) and (found := await namespace._removable(token)):
                return found
        return None

    async def _shortfall(
        self, token: int, units: int, into: Hooks | None = None, *, is_withdrawal: bool = False
    ) -> tuple[str, str]:
        """How far the free balance falls short of `units`, and the command that brings the rest.

        It takes nothing from the feature that the units were to go `into`.
        """
        balances = (await self.account(self.address)).all_balances
        whose = subaccount_option(self._number)
        removable = await self._find_removable(token, into)
        need = Need(token, units, is_withdrawal)
        return funds_text(need, balances, self.known_tokens[token], whose, removable)


def _with_others(fault: faults.OrderRejected, actions: int) -> faults.OrderRejected:
    """A rejection with a note on the envelope's other actions, if there are any."""
    if (others := actions - len(fault.rejections)) > 0:
        fault.add_note(f"carried out all the same: {others} of {actions} actions")
    return fault


def id_of(sent: Submission | bytes | str) -> bytes:
    """The id of an envelope, in whichever form a caller names it."""
    return envelope_id(getattr(sent, "id", sent))
