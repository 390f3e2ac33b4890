"""What owners send: the tables of all kinds of transactions and inbox entries, and their mix."""

from collections.abc import Callable
from itertools import accumulate, product

from msgspec.structs import replace

from outcry.exchange import Admitted, EntryKind, Refused, Void, claimed, unsealed
from outcry.exchange.envelope import Authorization, Envelope, SealedEnvelope, SignedWithdrawal
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.system_accounts import insurance_address, reserve_address
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    Action,
    Cancel,
    CloseAccount,
    Lifetime,
    Place,
    Side,
    Transfer,
)
from outcry.exchange.types.faults import BadSignature, MalformedEnvelope, OversizedEnvelope
from outcry.exchange.types.scopes import NOBODY, SCOPE_ALL, Scope
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.features.amm.types.actions import FlashLoan
from outcry.features.funds.rules import Funds
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin, SetLeverage
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX
from outcry.primitives.sealing import BadSeal, Sealed
from tests.all_features.actions import ACTIONS, Row
from tests.all_features.generators import (  # noqa: F401
    admission_actions,
    credential_actions,
    fund_actions,
    keeper_actions,
    lock_actions,
    moderation_actions,
    service_actions,
    shop_actions,
    stake_actions,
    token_actions,
)
from tests.all_features.generators.outcome_actions import as_next_voter, preferred_outcome_action
from tests.all_features.generators.pool_actions import rest_of_group
from tests.all_features.generators.proposal_actions import agreed_proposal
from tests.all_features.generators.proven_actions import preferred_action
from tests.all_features.scenario import BTC, ETH, OWNERS, TOKENS, USD, XOM
from tests.all_features.values import SUBACCOUNTS, Draw
from tests.exchange.world import DOMAIN, NETWORK, InboxChain

FLOOD_BYTES_MAX = 8_000  # of one envelope's actions
FLOOD_SUBACCOUNTS = (2, 3)
RARE_WEIGHT = 0.02  # of an action whose topic the scenario lacks
SEALED = Sealed(bytes(32), b"", b"", b"")

Transaction = Admitted | Refused


class Traffic:
    """Draws the transactions of each block, and writes to the `inbox`.

    Transactions pass the real decoder, but have no signatures, seals or proofs of keys.
    """

    def __init__(self, draw: Draw) -> None:
        self.draw = draw
        self.inbox = InboxChain()
        self._count = 0
        topics = draw.scenario.topics
        weights = (row.weight * (topics.count(row.topic) or RARE_WEIGHT) for row in _ROWS)
        self._weights = list(accumulate(weights))

    def open_accounts(self) -> list[Transaction]:
        """Deposit for all owners, the insurance and the reserve."""
        draw = self.draw
        for owner in OWNERS:
            self._fund(owner)
        self.inbox.add(insurance_address(NETWORK), USD, draw.one(1, 10**3, 10**11, 10**11))
        self.inbox.add(reserve_address(NETWORK), XOM, draw.one(1, 10**9))
        return [self.main_key(owner, 0) for owner in OWNERS]

    def next_batch(self) -> list[Transaction]:
        """The transactions of a block in which traders are active."""
        draw, rates = self.draw, self.draw.scenario.rates
        batch = self._upkeep()
        for operator, action in agreed_proposal(draw):
            draw.account = draw.exchange.accounts.known(operator)
            batch.append(self.envelope([action]))
        for _ in range(draw.one(0, 1, 1, 2, 3, 5)):
            draw.account, draw.market = draw.trader(), draw.any_market()
            batch += self._trade() if draw.chance(rates.trade) else self._requests()
        for weight, make in TRANSACTIONS.values():
            if draw.chance(weight):
                draw.account = draw.trader()
                batch.insert(draw.randint(0, len(batch)), make(self))
        for weight, write in ENTRIES.values():
            if draw.chance(weight):
                draw.account = draw.trader().owner
                write(self)
        return batch

    def flood(self) -> list[Transaction]:
        """Subaccounts of all owners repeat one action, then take back their spare margin."""
        draw, batch = self.draw, []
        draw.market = draw.any_market()
        far = draw.order(side=Side.BUY, price=1, size=1, lifetime=Lifetime.GTC, client_id="")
        action = draw.one(far, far, self._action(self._row()))
        for owner, number in product(OWNERS, FLOOD_SUBACCOUNTS):
            main = draw.account = draw.exchange.accounts.known(owner)
            batch.append(self._fill_subaccount(number))
            draw.account = Account(0, subaccount_address(NETWORK, owner, number), 0)
            draw.account.owner = main  # it stands for the one that this block opens
            batch.append(self.envelope([AddMargin(USD, 1_000 * draw.scenario.dollar)]))
            batch.append(self.envelope(repeated(action)))
            batch.append(self.envelope([RemoveMargin(USD, 0)]))
        return batch

    # ---- who sends what -----------------------------------------------------------------------

    def _upkeep(self) -> list[Transaction]:
        """Give an owner what trading needs: a key, money, a subaccount, margin."""
        draw, exchange = self.draw, self.draw.exchange
        draw.account, draw.market = draw.trader(), draw.any_market()
        account, owner = draw.account, draw.account.owner
        key = owner.keys.get(key_of(owner.address))
        if key is None or key.scope != SCOPE_ALL or key.expires_ms < exchange.time_ms:
            self._fund(owner.address)
            return [self.main_key(owner.address, min(owner.sequence + 1, AMOUNT_MAX))]
        for token in exchange.context.later_tokens:
            if not owner.wallets[token].free:
                self.inbox.add(owner.address, token, draw.scenario.wealth[XOM])
        if not owner.subaccounts and draw.chance(0.1):
            return [self._fill_subaccount(1)]
        if draw.mark and (draw.equity(account) < draw.scenario.dollar or draw.chance(0.05)):
            usual = draw.one(3, 40, 400, 40_000) * draw.scenario.dollar
            dollars = AddMargin(USD, usual if draw.chance(0.9) else draw.scenario.wealth[USD] // 9)
            margin = draw.one(dollars, dollars, AddMargin(draw.one(ETH, BTC), 10**7))
            leverage = exchange.perpetuals.clearing.contracts[draw.market].terms.leverage_max
            return [self.envelope([margin, SetLeverage(draw.market, leverage)])]
        return []

    def _fill_subaccount(self, number: int) -> Transaction:
        wealth = self.draw.scenario.wealth
        return self.envelope([Transfer(token, wealth[token] // 9, number) for token in TOKENS])

    def _fund(self, owner: bytes) -> None:
        for token, units in enumerate(self.draw.scenario.wealth):
            self.inbox.add(owner, token, units)

    def _trade(self) -> list[Transaction]:
        """A small market order; or an order, and one of another account that meets it."""
        draw, other = self.draw, self.draw.trader()
        if draw.chance(0.4):
            return [
                self.envelope([draw.order(price=0, size=draw.one(1, 3), lifetime=Lifetime.IOC)])
            ]
        order = draw.order(lifetime=Lifetime.GTC, size=draw.lots(other), client_id="")
        order = replace(order, price=draw.one(order.price, draw.mark or order.price))
        first, draw.account = self.envelope([order]), other
        size = draw.one(order.size, order.size, order.size // 2 or 1)
        opposite = replace(order, side=order.side.opposite, size=size, lifetime=Lifetime.IOC)
        return [first, self.envelope([opposite])]

    def _requests(self) -> list[Transaction]:
        """The envelope of one sender, or the same action from most validators."""
        draw, row = self.draw, self._row()
        known = draw.exchange.accounts.known
        if row.sender == "owner":
            draw.account = known(draw.one(*OWNERS))
        if row.sender != "validators":
            return [self.envelope(self.actions(row))]
        action, batch = self._action(row), []
        for holder in draw.exchange.inbox.holders:
            if holder and draw.chance(0.9):
                draw.account = known(holder)
                batch.append(self.envelope([action]))
                action = as_next_voter(action)
        return batch

    def actions(self, first: Row | None = None) -> list[Action]:
        """One to five actions. One that leads to another market is often followed by a
        cancellation there."""
        draw, market = self.draw, self.draw.market
        rows = [first or self._row(), *(self._row() for _ in range(draw.one(0, 0, 0, 1, 3)))]
        actions = [self._action(row) for row in rows]
        if isinstance(actions[0], FlashLoan):
            return [actions[0], *rest_of_group(draw)]
        if draw.account.open_count and draw.chance(0.1 if draw.market == market else 0.8):
            actions.append(self._action(ACTIONS[Cancel]))
        return actions

    def _row(self) -> Row:
        """Orders and their cancellations are frequent under every topic."""
        draw = self.draw
        if preferred := preferred_action(draw) or preferred_outcome_action(draw):
            return ACTIONS[preferred]
        if draw.chance(0.25):
            return ACTIONS[Place] if draw.chance(0.7) else draw.choice(_ORDERS)
        return draw.choices(_ROWS, cum_weights=self._weights)[0]

    def _action(self, row: Row) -> Action:
        action = row.generate(self.draw)
        is_extreme = self.draw.chance(self.draw.scenario.rates.extreme)
        return self.draw.stretched(action) if is_extreme else action

    # ---- transactions -------------------------------------------------------------------------

    def number(self) -> int:
        """A number that no transaction had: a nonce."""
        self._count += 1
        return self._count

    def envelope(self, actions: list[Action]) -> Transaction:
        """An open or a sealed envelope of the present account."""
        slow, closing = sum(one.is_slow for one in actions), actions.count(CloseAccount())
        if not slow and self.draw.chance(0.2):
            return unsealed(self.sealed(), codec.encode(actions))
        if max(slow, closing) > 1:
            return _refused(self)
        try:
            return admitted(Envelope(*self._head(), codec.encode(actions), self.draw.randbytes(64)))
        except OversizedEnvelope:  # several actions of extreme lengths
            return _refused(self)

    def sealed(self) -> Admitted:
        """A sealed envelope of the present account that is not opened yet."""
        return admitted(SealedEnvelope(*self._head(), 1, SEALED, self.draw.randbytes(64)))

    def _head(self) -> tuple[bytes, bytes, bytes, int, int]:
        """Network, account, key, nonce and last valid height; now and then one does not fit."""
        draw = self.draw
        key, nonce = key_of(draw.account.owner.address), self.number()
        last_valid = draw.exchange.height + 5
        if draw.chance(0.03):
            key = key_of(draw.account.owner.address, draw.one(0, 1, 2))
            nonce = draw.one(nonce, nonce, 0, max(0, nonce - 3), AMOUNT_MAX)
            last_valid = draw.one(last_valid, last_valid, 0, AMOUNT_MAX)
        return NETWORK, draw.account.address, key, nonce, last_valid

    def main_key(self, owner: bytes, sequence: int) -> Admitted:
        """The authorization of the key that may do everything for an owner."""
        powers = key_of(owner), NOBODY, SCOPE_ALL, AMOUNT_MAX
        return admitted(
            Authorization(NETWORK, owner, 0, *powers, sequence, self.draw.randbytes(65))
        )


def repeated(action: Action) -> list[Action]:
    """As many copies of an action as an envelope of a flood carries."""
    return [action] * min(ACTIONS_ITEMS_MAX, FLOOD_BYTES_MAX // len(codec.encode(action)))


def admitted(transaction: object) -> Admitted:
    """What admission makes of a transaction whose signature is right."""
    return claimed(codec.encode(transaction), DOMAIN)


def key_of(owner: bytes, number: int = 0) -> bytes:
    """A trading key of an owner; number 0 is its main key."""
    return owner + number.to_bytes(12, "big")


def _authorization(traffic: Traffic) -> Transaction:
    draw, owner = traffic.draw, traffic.draw.account.owner
    number, broker = draw.one((0, NOBODY), (1, NOBODY), (1, NOBODY), (2, OWNERS[0]), (2, OWNERS[0]))
    key = draw.one(*SUBACCOUNTS) if number else 0, key_of(owner.address, number), broker
    scope = int(draw.one(0, Scope.TRADE, Scope.TRADE, Scope.CHAT, SCOPE_ALL))
    terms = scope, draw.later_ms(), min(owner.sequence + 1, AMOUNT_MAX), draw.randbytes(65)
    request = Authorization(NETWORK, owner.address, *key, *terms)
    return admitted(draw.stretched(request) if draw.chance(0.1) else request)


def _signed_withdrawal(traffic: Traffic) -> Transaction:
    draw, account = traffic.draw, traffic.draw.account
    token = draw.exchange.context.tokens[number := draw.token()]
    whole, part = divmod(draw.units(number), 10**token.decimals)
    amount, fee = f"{whole}.{part:0{token.decimals}}", draw.one("0", "0", "0.01", "9" * 19)
    terms = account.owner.address, account.number, token.symbol, amount, draw.address(), fee
    valid = traffic.number(), draw.later_ms(), draw.exchange.height + 5
    request = SignedWithdrawal(NETWORK, *terms, *valid, draw.randbytes(65))
    return admitted(draw.stretched(request) if draw.chance(0.2) else request)


def _void(traffic: Traffic) -> Transaction:
    sealed = traffic.sealed()
    return traffic.draw.one(unsealed(sealed, None), Void(sealed.id, BadSeal.code, sealed))


def _refused(traffic: Traffic) -> Transaction:
    code = traffic.draw.one(MalformedEnvelope, BadSignature).code
    return Refused(traffic.number().to_bytes(32, "big"), code)


def _sealed(traffic: Traffic) -> Transaction:
    actions = [action for action in traffic.actions() if not action.is_slow]
    return unsealed(traffic.sealed(), codec.encode(actions))


TRANSACTIONS: dict[type, tuple[float, Callable[[Traffic], Transaction]]] = {
    Envelope: (0.02, lambda traffic: traffic.envelope(traffic.actions())),
    SealedEnvelope: (0.02, _sealed),
    Authorization: (0.02, _authorization),
    SignedWithdrawal: (0.03, _signed_withdrawal),
    Void: (0.02, _void),
    Refused: (0.01, _refused),
}
"""Each kind of transaction: the probability of one more in a block, and how to draw it."""


def _deposit(traffic: Traffic) -> None:
    draw = traffic.draw
    token = draw.one(*draw.exchange.context.tokens, len(TOKENS))
    supply = draw.exchange.context.supply[token % len(TOKENS)]
    traffic.inbox.add(draw.address(), token, draw.one(1, 10**9, AMOUNT_MAX - supply, AMOUNT_MAX))


def _withdrawal_request(traffic: Traffic) -> None:
    draw = traffic.draw
    units = draw.one(0, draw.units(token := draw.token()), AMOUNT_MAX)
    traffic.inbox.add(draw.account.address, draw.one(token, token, 99), units, EntryKind.WITHDRAW)


def _request(kind: EntryKind) -> Callable[[Traffic], object]:
    return lambda traffic: traffic.inbox.add(traffic.draw.account.address, 0, 0, kind)


def _actions_request(traffic: Traffic) -> None:
    """A generator may choose a fund as the sender, but a fund's contract makes no requests."""
    payload = codec.encode(traffic.actions())[:ACTIONS_BYTES_MAX]
    sender, funds = traffic.draw.account.owner, traffic.draw.exchange.context.get(Funds)
    if funds is None or all(fund.account is not sender for fund in funds.by_id.values()):
        traffic.inbox.add(sender.address, 0, 0, EntryKind.ACT, payload)


ENTRIES: dict[EntryKind, tuple[float, Callable[[Traffic], object]]] = {
    EntryKind.DEPOSIT: (0.02, _deposit),
    EntryKind.WITHDRAW: (0.015, _withdrawal_request),
    EntryKind.CANCEL: (0.005, _request(EntryKind.CANCEL)),
    EntryKind.CLOSE: (0.005, _request(EntryKind.CLOSE)),
    EntryKind.ACT: (0.04, _actions_request),
}
"""Each kind of inbox entry: the probability of one in a block, and how to write it."""

_ROWS = [ACTIONS[kind] for kind in sorted(ACTIONS, key=lambda kind: kind.__name__)]
"""By name, so that no history depends on the order of imports."""
_ORDERS = [row for row in _ROWS if row.topic in ("orders", "triggers")]
