"""The replicated exchange: accounts, markets, matching, as one pure state machine.

    exchange = Exchange(genesis, network)
    admitted = admit(wire, domain)
    result = exchange.apply(BlockInput(height, time_ms, (admitted,)))
    result.events, result.root

No clock, no randomness, no I/O: the same blocks give the same events and roots everywhere.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # traders need its types, and not the engine
    from outcry.exchange.admission import Unproved as Unproved
    from outcry.exchange.admission import admit as admit
    from outcry.exchange.admission import claimed as claimed
    from outcry.exchange.admission import judge as judge
    from outcry.exchange.admission import screen as screen
    from outcry.exchange.admission import screen_many as screen_many
    from outcry.exchange.admission import unsealed as unsealed
    from outcry.exchange.envelope import Admitted as Admitted
    from outcry.exchange.envelope import Refused as Refused
    from outcry.exchange.envelope import SealedEnvelope as SealedEnvelope
    from outcry.exchange.envelope import Void as Void
    from outcry.exchange.envelope import envelope_id as envelope_id
    from outcry.exchange.exchange import Exchange as Exchange
    from outcry.exchange.types.accusation import Accusation as Accusation
    from outcry.exchange.types.accusation import SignedRollup as SignedRollup
    from outcry.exchange.types.block import BlockInput as BlockInput
    from outcry.exchange.types.block import BlockResult as BlockResult
    from outcry.exchange.types.block import Entry as Entry
    from outcry.exchange.types.block import EntryKind as EntryKind
    from outcry.exchange.types.block import EpochInput as EpochInput
    from outcry.exchange.types.block import Observation as Observation
    from outcry.exchange.types.block import Reported as Reported
    from outcry.exchange.types.block import Rollup as Rollup
    from outcry.exchange.types.block import VerdictInput as VerdictInput
    from outcry.exchange.types.block import WeightInput as WeightInput
    from outcry.exchange.types.block import Withdrawal as Withdrawal
    from outcry.exchange.types.events import Event as Event
    from outcry.exchange.types.registration import Registration as Registration
    from outcry.exchange.types.registration import RegistrationView as RegistrationView
    from outcry.exchange.types.registration import ValidatorKeys as ValidatorKeys
    from outcry.exchange.types.registration import prove_keys as prove_keys
    from outcry.exchange.views import AccountView as AccountView
    from outcry.exchange.views import BookView as BookView
    from outcry.exchange.views import ExchangeStatistics as ExchangeStatistics
    from outcry.exchange.views import KeyView as KeyView
    from outcry.exchange.views import OfferView as OfferView
    from outcry.exchange.views import OrderView as OrderView
    from outcry.exchange.views import ParentView as ParentView
    from outcry.exchange.views import RoomView as RoomView
    from outcry.exchange.views import WaitingView as WaitingView
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
