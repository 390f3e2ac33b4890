"""The state that all features of an exchange share: accounts, books, money and time."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, TypeVar

from msgspec.structs import replace

from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account, Accounts
from outcry.exchange.money.system_accounts import fee_collector_address
from outcry.exchange.reasons import Reasons
from outcry.exchange.types.actions import Action, market_of
from outcry.exchange.types.faults import UnknownToken
from outcry.exchange.types.genesis import ExchangeGenesis, Market
from outcry.exchange.types.network import ValidatorGenesis
from outcry.exchange.types.tokens import AdmittedToken
from outcry.primitives.runtime.buffers import Buffer, NewBuffer

if TYPE_CHECKING:
    from outcry.exchange.feature import Feature
    from outcry.exchange.orders.action_context import ActionContext
    from outcry.exchange.orders.together import GroupRules
    from outcry.exchange.validators import ValidatorRegistry

F = TypeVar("F", bound="Feature")


def _no_dispatcher(request: ActionContext) -> None:
    raise AssertionError(f"there is no dispatcher to carry out {request.action}")


def _no_op() -> None:
    """No-op callback."""


class ExchangeContext:
    """The shared state of one exchange, and the registry of its features.

    `height` and `time_ms` are those of the block that is executed, or was last, and `before_ms` is
    the time of the one before. `supply` are deposits less withdrawals, by token. The engine puts
    all fees into the account `fee_collector`, which has no owner.
    """

    def __init__(
        self,
        genesis: ExchangeGenesis,
        network: bytes,
        validators: Sequence[ValidatorGenesis],
        vault: bytes,
        new_buffer: NewBuffer = bytearray,
        contracts: Sequence[bytes] = (),
    ) -> None:
        self.genesis = genesis
        self.network = network
        self.validators = validators
        self.vault = vault
        self.contracts = contracts
        """The addresses of the genesis' tokens on the chain."""
        self.new_buffer = new_buffer
        """Makes room for state that grows without end; in a node, on disk."""
        self.attachments: dict[str, Buffer] = {}
        """Those of a snapshot, until their features are restored."""
        self.height = 0
        self.time_ms = 0
        self.before_ms = 0
        self.history = b""
        """Within a block, the hash of all blocks before it; see `exchange.exchange`."""
        self.accounts = Accounts(
            network, len(genesis.tokens), genesis.fee_account, genesis.staking is not None
        )
        self.fee_collector = self.accounts.open(fee_collector_address(network))
        self.engine = Engine(genesis.markets, self.fee_collector, genesis.fees.tiers)
        self.money = self.engine.money
        self.touched = self.engine.touched
        """The accounts that this block has changed so far."""
        self.markets = list(genesis.markets)
        """All by their number, those that were opened later included."""
        self.cancels_first = {
            number for number, market in enumerate(self.markets) if market.rules.cancels_first
        }
        self.supply = [0] * len(genesis.tokens)
        self.tokens = dict(enumerate(genesis.tokens))
        """All by their id. Lists by token also have a place for the id that is left out."""
        self.later_tokens: dict[int, AdmittedToken] = {}
        self.verdicts: Mapping[bytes, bool] = {}
        """On proofs, as far as the block has brought them."""
        self.clocks: Sequence[tuple[int, int]] = ()
        """Within a block, its `BlockInput.clocks`."""
        self.reasons = Reasons()
        self.features: dict[type[Feature], Feature] = {}
        self.registry: ValidatorRegistry | None = None
        self.groups: GroupRules | None = None
        self.restricted: dict[int, Callable[[Account, Action], None]] = {}
        """The markets that are not for everybody, each with its check; see `check_access`."""
        self.act: Callable[[ActionContext], None] = _no_dispatcher
        """Executes or queues an action; set by the exchange."""
        self.look: Callable[[], None] = _no_op
        """Checks waiting orders against the newest trades; set by their feature."""
        self.cancel_elsewhere: list[Callable[[ActionContext], None]] = []
        """Each cancels all orders of an account in the books that a feature keeps itself."""

    def open_market(self, market: Market) -> int:
        """Add a market, notify all features, and return the market's number."""
        number = len(self.markets)
        self.markets.append(market)
        self.engine.open_book(market)
        if market.rules.cancels_first:
            self.cancels_first.add(number)
        for feature in self.features.values():
            feature.open_market(number, market)
        return number

    def set_fee(self, number: int, field: str, ppm: int) -> None:
        """Change a market's "maker_ppm" or "taker_ppm", also for the orders in its book."""
        self.markets[number] = market = replace(self.markets[number], **{field: ppm})
        self.engine.books[number].set_fees(market, self.genesis.fees.tiers)

    def add_token(self, admitted: AdmittedToken) -> None:
        """Add a token behind all others, and notify all features."""
        self.tokens[admitted.id], self.later_tokens[admitted.id] = admitted.token, admitted
        self.accounts.token_ids.widen(admitted.id + 1)
        self.widen(self.supply, self.engine.collected)
        for feature in self.features.values():
            feature.add_token()

    def widen(self, *by_token: list[int]) -> None:
        """Append zeros to these lists until they have a place for each token."""
        for units in by_token:
            units.extend([0] * (self.accounts.token_ids.count - len(units)))

    def check_token(self, token: int) -> None:
        """Check that the network has a token with this id. Errors: `UnknownToken`."""
        if token not in self.tokens:
            raise UnknownToken(f"there is no token {token}; outcry token list shows all")

    def check_access(self, account: Account, action: Action) -> None:
        """Check that the action's market is open to an account. Errors: an `ActionFault`."""
        if self.restricted and (market := market_of(action)) in self.restricted:
            self.restricted[market](account, action)

    def size_units(self, token: int) -> int:
        """The amount of a token by which deposits in different tokens are compared."""
        if token in self.later_tokens:
            return self.later_tokens[token].size_units
        return self.tokens[token].size_units

    def add(self, kind: type[F]) -> F:
        """Create a feature, which may use those that were added before it."""
        made = self.features[kind] = kind(self)
        return made

    def get(self, kind: type[F]) -> F | None:
        """A feature of this exchange, None if it has none of this kind."""
        found = self.features.get(kind)
        assert found is None or isinstance(found, kind)
        return found

    def the(self, kind: type[F]) -> F:
        """A feature that every exchange has."""
        found = self.features.get(kind)
        assert isinstance(found, kind), f"{kind.__name__} must be added before features that use it"
        return found
