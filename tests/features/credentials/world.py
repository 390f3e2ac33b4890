"""An exchange with an issuer, and real credentials from stored keys that protect nothing."""

from datetime import date
from functools import cache
from pathlib import Path

import msgspec

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.block import BlockInput
from outcry.features.credentials.lib.holder import HeldCredential
from outcry.features.credentials.lib.issuer import IssuerKeys
from outcry.features.credentials.rules import Credentials
from outcry.features.credentials.types.actions import AdmitIssuer, Claim, ShowCredential
from outcry.features.credentials.types.reports import ShowingReport
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.primitives.ipfs.cid import CID_BYTES
from tests.exchange.world import codes
from tests.features.tokens.test_rules import Network
from tests.seeding.entropy import seeded

KEYS = msgspec.json.decode(Path(__file__).with_name("issuer.json").read_bytes(), type=IssuerKeys)
ISSUER = KEYS.public.issuer
NAME, BORN, EXPIRY = "Wilhelmina Quaxborough", date(1987, 6, 23), date(2141, 3, 17)
PERSON = {"name": NAME, "born": BORN, "country": "DE", "valid_until": EXPIRY}
ADULT = ClaimRequirement(18, [], [])


@cache
@seeded("credential")
def credential():
    held, request = HeldCredential.request(KEYS.public)
    return held.accept(KEYS.issue(request, **PERSON))


class IssuerWorld(Network):
    """Four validators of equal power, who have admitted issuer 1."""

    def __init__(self):
        super().__init__()
        assert codes(self.vote(AdmitIssuer(ISSUER))) == []

    @property
    def credentials(self):
        return self.exchange.context.the(Credentials)

    def claims(self, trader):
        account = self.exchange.accounts.known(trader.address)
        return self.credentials.claims(account, self.exchange.time_ms)

    def show(self, trader, fee_max=10**12, **changes):
        usual = {"issuer": 1, "age": 18, "country": "DE", "day": self.exchange.time_ms // DAY_MS}
        return self.ask(trader, ShowCredential(Claim(**usual | changes), bytes(CID_BYTES), fee_max))

    def judge(self, trader, *verdicts):
        """Let the first validators report on a trader's showing; its state then."""
        number = self.credentials.showings[trader.address].number
        self.report(*(ShowingReport(number, verdict) for verdict in verdicts))
        return self.credentials.showings[trader.address].state

    def grant(self, trader, **changes):
        assert codes(self.show(trader, **changes)) == []
        assert self.judge(trader, *["valid"] * 3) == "accepted"

    def move_to(self, time_ms):
        return self.carry_out(BlockInput(self.exchange.height + 1, time_ms, ()))
