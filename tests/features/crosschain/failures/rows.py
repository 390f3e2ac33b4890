"""The table of failures: what goes wrong in each row, and who has what in the end."""

import math

import httpx
import pytest

from outcry.client.faults import Reverted
from outcry.features.crosschain.client.chains.solana_faults import TokenAccountUnusable
from outcry.features.crosschain.types.errors import OutOfTurn
from outcry.primitives.faults import Fault
from tests.features.crosschain.failures.history import PAYMENT, Outcome
from tests.features.crosschain.failures.mishaps import fork_point, freeze

SWAPPED, UNDONE = Outcome("payer", "owner"), Outcome("owner", "payer")
PAYER_HAS_BOTH, OWNER_HAS_BOTH = Outcome("payer", "payer"), Outcome("owner", "owner")
TAKEN_AND_STUCK, TAKEN_BACK_AND_STUCK = Outcome("payer", "nobody"), Outcome("owner", "nobody")


class NoFailure:
    """The `usual` outcome holds after any kill, with three exceptions:

    unpaid         the payer loses its journal before it has sent its payment (`sends` times)
    without_payer  the payer misses its turn
    without_owner  the owner stays away before `owners_step`
    """

    usual = without_owner = SWAPPED
    unpaid = without_payer = UNDONE
    owners_step, sends, paid = "take", 1, PAYMENT
    faults = ()  # that the programs may meet

    def __init__(self, history):
        self.history, self.has_struck = history, False

    @classmethod
    def expected(cls, kill, done):
        """The outcome if the killed side has `done` these effects."""
        if kill is None or kill.comeback == "journal":
            return cls.usual
        if kill.side == "payer" and done.count("pay") < cls.sends:
            return cls.unpaid
        if kill.comeback == "phrase":
            return cls.usual
        if kill.side == "payer":
            return cls.usual if "take" in done else cls.without_payer
        return cls.usual if cls.owners_step in done else cls.without_owner

    def strikes(self, condition):
        """True the first time that the condition holds."""
        is_first = condition and not self.has_struck
        self.has_struck |= is_first
        return is_first

    def prepare(self):
        """Act before the terms are made."""

    def begin(self):
        """Act when the lock is open."""

    def on_start(self, side, runner):
        """Act when a side's program starts."""

    def on_action(self, side, effect):
        """Act before an action reaches the node."""

    def holds(self, effect, method, params):
        """Whether the endpoints keep a transaction from the chain."""

    async def after_step(self):
        """Act after a side's step, or a jump of the clock."""

    async def at_rest(self):
        """Act while both sides wait; true if they should look again."""


class PaymentMissing(NoFailure):
    usual, without_owner = UNDONE, PAYER_HAS_BOTH

    def begin(self):
        self.held = {}

    def holds(self, effect, method, params):
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        return effect.startswith("pay") and self.held.setdefault(params[0], request)


class PaymentShort(NoFailure):
    usual, paid = UNDONE, PAYMENT - 1

    def on_start(self, side, _runner):
        pay = side.chain.pay
        side.chain.pay = lambda to, amount, *rest: pay(to, amount._replace(units=self.paid), *rest)


class PaymentLate(PaymentMissing):
    """It arrives when the lock and both programs have ended. Then they are started again."""

    without_owner = SWAPPED

    async def at_rest(self):
        if not self.strikes(self.history.seen.lock.status != "open"):
            return False
        for request in self.held.values():
            url = self.history.chain.settings.endpoints[0]
            async with httpx.AsyncClient(trust_env=False) as http:
                assert "result" in (await http.post(url, json=request)).json()
        for side in self.history.sides:
            side.runner = side.move = None
        return True


class PayerVanishes(NoFailure):
    usual = UNDONE

    async def after_step(self):
        self.history.payer.is_away |= self.strikes("pay" in self.history.payer.effects)


class OwnerVanishes(NoFailure):
    unpaid, without_payer = PAYER_HAS_BOTH, SWAPPED

    def begin(self):
        self.history.owner.is_away = True


class PayerInLastQuarter(PayerVanishes):
    """The payer is back too late in its turn, and keeps its share."""

    async def after_step(self):
        await super().after_step()
        seen, payer = self.history.seen, self.history.payer
        if seen.turn.number == 2 and 4 * (seen.turn.ends_ms - seen.clock_ms) < seen.turn.length_ms:
            payer.is_away = False


class Withheld(Exception):
    """No answer comes."""


class ShareLate(NoFailure):
    """All nodes hold the payer's take back for its whole turn, and the owner uses the share."""

    usual, faults = OWNER_HAS_BOTH, (Withheld,)

    def on_action(self, side, effect):
        if side is self.history.payer and effect == "take" and self.history.seen.turn.number == 2:
            if effect not in side.effects:
                side.note(effect)
            raise Withheld("the take is under way")

    async def after_step(self):
        history, (payer, owner) = self.history, self.history.sides
        if self.strikes(history.seen.turn.number == 3 and "take" in payer.effects):
            with pytest.raises(Fault) as refused:
                await payer.trader.confirm(await payer.trader.batch([payer.share.take()]))
            assert refused.value.code == OutOfTurn.code
            key = history.terms.curve.add_scalars(
                *(one.share.take().share for one in history.sides)
            )
            await owner.chain.sweep(key, history.asset, owner.chain.address)


class ReorganisedBeforeFinality(NoFailure):
    """The owner has waited, and the payer sends the same payment again."""

    sends = 2

    def begin(self):
        self.fork, self.history.chain.finality_s = fork_point(self.history.chain), math.inf

    async def at_rest(self):
        if is_due := self.strikes(condition=True):
            assert self.history.seen.lock.decision == "undecided"
            self.fork()
            self.history.payer.sent.clear()
        return is_due


class ReorganisedAfterFinality(NoFailure):
    usual, owners_step = PAYER_HAS_BOTH, "confirm"

    def begin(self):
        self.fork = fork_point(self.history.chain)

    async def after_step(self):
        if self.strikes("confirm" in self.history.owner.effects):
            self.fork()


class OwnerBacksOut(NoFailure):
    """Prices move while the payment is not final."""

    usual, side = UNDONE, "owner"

    def begin(self):
        self.history.chain.finality_s = math.inf

    def on_start(self, side, runner):
        if side.name == self.side:
            runner.back_out()

    async def after_step(self):
        if self.history.seen.lock.status != "open":
            self.history.chain.finality_s = 0


class PayerBacksOut(OwnerBacksOut):
    without_owner, side = UNDONE, "payer"


class FrozenBeforeConfirmation(NoFailure):
    usual = without_payer = TAKEN_BACK_AND_STUCK
    without_owner, faults, after = TAKEN_AND_STUCK, (Reverted, TokenAccountUnusable), "pay"

    async def after_step(self):
        if self.strikes(any(self.after in side.effects for side in self.history.sides)):
            freeze(self.history.chain, self.history.joint)


class FrozenAfterConfirmation(FrozenBeforeConfirmation):
    usual, without_owner = TAKEN_AND_STUCK, SWAPPED
    after = owners_step = "confirm"


ROWS = [one for one in [*globals().values()] if NoFailure in getattr(one, "__mro__", ())]
