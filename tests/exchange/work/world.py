"""An exchange that holds so much money that 100 USD refill one unit a second."""

from msgspec.structs import replace

from outcry.exchange import SealedEnvelope
from outcry.exchange.types.actions import Cancel
from outcry.exchange.types.genesis import Market, MarketRules, Token
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.sealing import seal
from tests.exchange.test_sealed import GROUP
from tests.exchange.world import BASE, QUOTE, Trader, World

DOLLAR, CENT = 10**6, 10**4
CONTINUOUS = MarketRules()
UNKNOWN = Cancel(0, 10**9)
BURN = [UNKNOWN] * 64  # each is refused, and costs 4 units
BURN_WORK = 6 + 64 * 4
_SEAL = seal(b"", bytes(32), GROUP)


class WorkWorld(World):
    """A lot is a hundredth of a token, so 10,000 ticks are one dollar. `whale` has no limits."""

    def __init__(self, rules=CONTINUOUS):
        tokens = [Token("BASE", 6, CENT), Token("QUOTE", 6, CENT)]
        markets = [Market("BASE-QUOTE", BASE, QUOTE, CENT, 1, 1_000, 2_000, rules)]
        super().__init__(funded=False, tokens=tokens, markets=markets)
        self._people = 10
        self.whale = self.person(100_000_000)

    def person(self, dollars):
        """A new owner, with half of its money in each token."""
        self._people += 1
        who, units = Trader(self._people), int(dollars * DOLLAR) // 2
        self.run(who.authorize(), report=[self.chain.add(who.address, at, units) for at in (0, 1)])
        return who

    def allowance(self, who):
        account = self.exchange.accounts.known(who.address)
        return self.exchange.context.the(Allowances).table.of(account)

    def available(self, who):
        return self.allowance(who).available(self.exchange.time_ms)

    def wait(self, ms):
        return self.run(time_ms=self.exchange.time_ms + ms)

    def burn(self, who, envelopes):
        return self.run(*(who.envelope(*BURN) for _ in range(envelopes)))

    def check(self, item, under_way=0):
        self.exchange.check(item, self.exchange.height + 1, under_way)


def sealed(item):
    """An envelope as if it had been sealed, and was opened."""
    one = item.transaction
    fields = one.network, one.account, one.key, one.nonce, one.last_valid
    return replace(item, transaction=SealedEnvelope(*fields, GROUP.epoch, _SEAL, one.signature))


def of(result, kind):
    return [event for event in result.events if type(event) is kind]
