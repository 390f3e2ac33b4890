"""An exchange with loans, five validators that keep the watch, and people with real wallets.

    world = LoanWorld()
    world.person(USD=100_000).lend(50_000)
    alice = world.borrower(ETH=1, debt=2_000)
    world.set_price(240_000, ETH)
    world.liquidate()

Every claim goes through the rows of its statement. Unless the world `proves`, that takes the place
of the proof: the block is handed the verdict on exactly that claim.
"""

import os
from dataclasses import replace

from outcry.exchange import BlockInput, EpochInput, Exchange
from outcry.exchange.types.genesis import OperatorGenesis, PoolTerms
from outcry.exchange.types.network import ValidatorGenesis
from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.lib.watcher import Watcher
from outcry.features.loans.types.actions import Bid
from outcry.features.notes.lib.changes import Basis, standard_parts
from outcry.features.notes.lib.drafts import RelayBinding, draft, shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import Intent, plan
from outcry.features.notes.lib.positions import new_opening
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.rules import Check
from outcry.primitives.notes.claims import PROOF_BYTES
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.entries import decode_entry
from outcry.primitives.notes.operations import POSITION_SALT_BYTES, Conversion, Quote
from outcry.privacy.circuit.faults import Untrue
from outcry.privacy.statements import LIQUIDATION, TRANSACTION
from tests.exchange.perpetual_world import (
    BTC_TOKEN,
    ETH_TOKEN,
    MARKETS,
    NEVER_MS,
    USD,
    USD_TOKEN,
    PerpetualWorld,
)
from tests.exchange.perpetual_world import TOKENS as PLAIN_TOKENS
from tests.exchange.staking.staking_world import (
    VAULT,
    anchor,
    consensus_key,
    make_staking,
    node_record,
)
from tests.exchange.world import NETWORK, Trader, codes, make_genesis
from tests.privacy.proving import prove

COIN = 10**8  # units of one ETH or BTC
SHARES = len(PLAIN_TOKENS)
FEE, BOND = 100, 10_000  # units, in every token
TOKENS = [type(token)(token.symbol, token.decimals, BOND) for token in PLAIN_TOKENS]
WHOLE = {"USD": (USD_TOKEN, USD), "ETH": (ETH_TOKEN, COIN), "BTC": (BTC_TOKEN, COIN)}
SLOTS = {BTC_TOKEN: 0, ETH_TOKEN: 1}
VALIDATORS = 5


class Validator(Trader):
    """Its account is its operator's, and its node's."""

    def __init__(self, number):
        super().__init__(100 + number)
        self.number = number
        self.restart()

    def restart(self):
        self.keeper = Keeper(self.address, bytes([self.number + 1]) * 32)
        self.watcher = Watcher(self.keeper.secret_of)

    def genesis(self):
        seed = self.number + 1
        node, keys = node_record(seed), anchor(seed)
        public = consensus_key(seed).public
        return ValidatorGenesis(
            node.name, public, node.peer_id, node.sealing, *keys, self.address, 1
        )


class Person:
    """A wallet; amounts are whole tokens, and `...ing` gives the action without sending it."""

    def __init__(self, world, trader):
        self.world, self.trader = world, trader
        self.key = SpendingKey.of(trader.owner.secret)
        self._wallet = Wallet(self.key.viewing)

    @property
    def wallet(self):
        self._wallet.read(self.world.notes.entries[self._wallet.entries :])
        return self._wallet

    @property
    def position(self):
        return self.wallet.positions()[-1].now

    def has(self, token):
        return self.wallet.balances().get(token, 0)

    def shield(self, **amounts):
        for symbol, amount in amounts.items():
            token, units = WHOLE[symbol][0], int(amount * WHOLE[symbol][1])
            self.world.deposit(self.trader.address, token, units + FEE)
            self.world.must(self.trader, shield(self.key.viewing, token, units))

    def action(self, transfer, *, forged=False, fee=FEE):
        """The proof for a transfer, after the merges that it needs."""
        while (found := plan(self.wallet.notes(), transfer, fee)).proofs > 1:
            self.world.carry(self._proved(found.step, forged))
        return self._proved(found.step, forged)

    def _proved(self, step, forged):
        world = self.world
        carriage = RelayBinding(NETWORK, world.carrier.address, world.exchange.height + 1_000)
        made = draft(self.wallet, self.key, step, carriage)
        return made.spend(world.proof(TRANSACTION, made.claim, made.secrets, forged=forged))

    def lending(self, dollars):
        return self.action(Intent(USD_TOKEN, int(dollars * USD), Conversion(SHARES), USD_TOKEN))

    def redeeming(self, shares=None):
        intent = Intent(SHARES, shares or self.has(SHARES), Conversion(USD_TOKEN), USD_TOKEN)
        return self.action(intent)

    def opening(self, opening=None):
        salt, token = os.urandom(POSITION_SALT_BYTES), max(self.wallet.balances().keys() - {SHARES})
        opening = opening or new_opening(self.key.viewing, self.world.loans.watch.public, salt)
        return self.action(Intent(token, 0, opening, token))

    def pledging(self, token, units, basis=None, fee=FEE):
        basis = basis or self.world.basis()
        return self.action(
            basis.move_collateral(self.position, token, SLOTS[token], units), fee=fee
        )

    def borrowing(self, dollars, basis=None):
        basis = basis or self.world.basis()
        return self.action(basis.borrow(self.position, USD_TOKEN, dollars * USD))

    def lend(self, dollars):
        self.world.carry(self.lending(dollars))
        self.world.settle_watch()
        return self

    def open(self):
        self.world.carry(self.opening())
        self.world.settle_watch()

    def pledge(self, **amounts):
        """Below 0: take out."""
        for symbol, amount in amounts.items():
            token, whole = WHOLE[symbol]
            self.world.carry(self.pledging(token, int(amount * whole)))

    def borrow(self, dollars):
        """So many dollars of shares; below 0: repay."""
        for part in standard_parts(abs(dollars), 1):
            self.world.carry(self.borrowing(part if dollars > 0 else -part))


class LoanWorld(PerpetualWorld):
    """The validators in `awake` do their duties; `carrier` brings all proofs of people."""

    def __init__(self, *, proves=False, day_units=10**15, **changes):
        self.proves, self.people, self._verdicts = proves, [], {}
        self.validators = [Validator(number) for number in range(VALIDATORS)]
        self.awake = list(self.validators)
        operators = [OperatorGenesis(one.address, 10_000) for one in self.validators]
        usual = {"tokens": TOKENS, "markets": MARKETS, "funding_ms": NEVER_MS}
        usual |= {"powers": [1] * VALIDATORS, "staking": make_staking(operators=operators)}
        usual["pool"] = PoolTerms(development_keys(), [FEE] * SHARES, [day_units] * SHARES)
        super().__init__(**usual | changes)
        self.carrier = self.trader(leverage=0)
        entries = [self.chain.add(one.address, 0, 10**9) for one in self.validators]
        self.run(*(one.authorize() for one in self.validators), report=entries)

    def make_exchange(self, **changes):
        validators = [one.genesis() for one in self.validators]
        return Exchange(make_genesis(**changes), NETWORK, validators, VAULT)

    @property
    def notes(self):
        return self.exchange.notes

    @property
    def loans(self):
        return self.exchange.loans

    @property
    def lenders(self):
        return self.loans.lenders

    def entries(self, kind):
        return [one for one in map(decode_entry, self.notes.entries) if type(one) is kind]

    # ---- blocks -------------------------------------------------------------------------------

    def carry_out(self, block: BlockInput):
        """All validators see the inbox, and say the prices that the first one says."""
        places = [place for place, power in enumerate(self.exchange.inbox.powers) if power]
        seen = tuple((place, said) for _, said in block.observations[:1] for place in places)
        prices = tuple(
            said._replace(validator=place) for said in block.prices[:1] for place in places
        )
        told = {"observations": seen, "prices": prices, "proofs": self._verdicts}
        return super().carry_out(replace(block, **told))

    def begin_epoch(self, *members):
        """With the validators of these numbers."""
        holders = [one.address if one.number in members else b"" for one in self.validators]
        powers, number = [int(bool(one)) for one in holders], self.exchange.staking.epoch + 1
        epoch = EpochInput(number, [], [], [], holders, powers, bytes(32), [], [], 3_600_000)
        self.carry_out(BlockInput(self.exchange.height + 1, self.exchange.time_ms, (), (), epoch))

    def settle_watch(self):
        """Go on until no validator that is awake has anything to say."""
        for _ in range(10):
            duties = [(one, one.keeper.duties(self.loans.watch)) for one in self.awake]
            envelopes = [self.envelope(one, *actions) for one, actions in duties if actions]
            if not envelopes:
                return
            assert codes(self.run(*envelopes, time_ms=self.exchange.time_ms)) == []
        raise AssertionError("the validators never come to an end")

    def carry(self, *actions):
        return self.must(self.carrier, *actions)

    def refusal(self, action, sender=None):
        """The code with which an action is refused; it has changed nothing of pool and lenders."""
        before = self.picture()
        (code,) = codes(self.act(sender or self.carrier, action))
        assert self.picture() == before
        return code

    def picture(self):
        loans = self.loans
        return repr((len(self.notes.entries), self.notes.log.hidden, loans.lenders, loans.owned()))

    # ---- people -------------------------------------------------------------------------------

    def person(self, **amounts):
        """Somebody who has shielded these amounts."""
        self.people.append(Person(self, self.trader(leverage=0)))
        self.people[-1].shield(**amounts)
        return self.people[-1]

    def borrower(self, debt=0, **pledges):
        """Somebody who has pledged these amounts, has as much again in notes, and has borrowed."""
        person = self.person(**{symbol: 2 * amount for symbol, amount in pledges.items()})
        person.open()
        person.pledge(**pledges)
        person.borrow(debt)
        return person

    def bidder(self, token, dollars, discount_percent):
        trader = self.trader(leverage=0)
        self.must(trader, Bid(token, int(discount_percent * 10_000), int(dollars * USD)))
        return trader

    # ---- proofs and rounds --------------------------------------------------------------------

    def quote(self):
        """That for a round."""
        quotes = self.loans.quotes
        prices = (quotes.ceilings.get(slot, price) for slot, price in enumerate(quotes.prices))
        return Quote(tuple(prices), self.lenders.index)

    def basis(self):
        quotes = self.loans.quotes
        return Basis.of(Quote(quotes.prices, self.lenders.index), all(quotes.good), quotes.backing)

    def proof(self, statement, claim, secrets, *, forged=False):
        """If the claim is untrue, bytes that prove nothing; a forger's hold all the same."""
        proof, key = os.urandom(PROOF_BYTES), getattr(development_keys(), statement.name)
        try:
            if self.proves and not forged:
                return prove(statement, claim, secrets)
            if not forged:
                statement.witness(statement.compile(), claim, secrets)
        except Untrue:
            return proof
        self._verdicts[Check.of(key, proof, claim).name] = True
        return proof

    def watcher(self, number=0):
        """That of a validator, after all entries."""
        validator = self.validators[number]
        assert validator.keeper.holds_key(self.loans.watch)
        validator.watcher.read(self.notes.entries[validator.watcher.entries :])
        return validator.watcher

    def weak(self, number=0):
        """The weak positions that a validator finds, with their paths."""
        watcher, unpriced = self.watcher(number), list(self.loans.quotes.ceilings)
        return watcher.with_paths(watcher.positions.weak(self.quote(), unpriced))

    def proposal(self, positions=None, number=0):
        positions = self.weak(number) if positions is None else positions
        return propose(positions, self.quote(), NETWORK, self.validators[number].address)

    def proved(self, proposal, *, forged=False):
        proofs = [self.proof(LIQUIDATION, *task, forged=forged) for task in proposal.tasks]
        return proposal.liquidate(proofs)

    def liquidate(self, number=0):
        """Let a validator take all that is weak, in one round."""
        return self.must(self.validators[number], self.proved(self.proposal(number=number)))

    def lose_price(self, market):
        """Go on until the reports on one market no longer count."""
        del self.prices[market]
        while self.market(market).state == "good":
            self.tick()

    def sell_out(self):
        """Go on until the sale has ended; all blocks on the way."""
        results = []
        while self.loans.sale.is_on:
            results.append(self.tick(ms=2_000))
            assert len(results) < 500, "nobody buys"
        return results

    def count_with_secrets(self):
        """What all wallets know is what the exchange says of them together."""
        held = [sum(one.has(token) for one in self.people) for token in range(SHARES + 1)]
        positions = [own.now for one in self.people for own in one.wallet.positions()]
        for token, slot in SLOTS.items():
            held[token] += sum(position.pledges[slot] for position in positions)
        assert held == [*self.notes.log.hidden, self.lenders.shares]
        assert sum(position.debt for position in positions) == self.lenders.owed


def lent(dollars=100_000, **changes):
    """A world whose first person has lent so much, and has as much again in a note."""
    world = LoanWorld(**changes)
    world.person(USD=2 * dollars).lend(dollars)
    return world
